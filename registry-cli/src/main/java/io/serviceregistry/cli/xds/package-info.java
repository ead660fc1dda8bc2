/** Bootstrap files that connect gRPC clients and Envoy to the xDS API of the nodes. */
@NullMarked
package io.serviceregistry.cli.xds;

import org.jspecify.annotations.NullMarked;
