/** Parsing of JSON request bodies, shared by all HTTP APIs: charset detection, syntax errors and integers. */
@NullMarked
package io.serviceregistry.node.protocol.http.json;

import org.jspecify.annotations.NullMarked;
