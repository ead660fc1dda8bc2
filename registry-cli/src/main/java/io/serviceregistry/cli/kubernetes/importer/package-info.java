/** Copies the endpoints of annotated Kubernetes Services into the registry. */
@NullMarked
package io.serviceregistry.cli.kubernetes.importer;

import org.jspecify.annotations.NullMarked;
