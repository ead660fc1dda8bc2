/** A minimal client of the Kubernetes API, which lists and watches objects into a cache. */
@NullMarked
package io.serviceregistry.cli.kubernetes.api;

import org.jspecify.annotations.NullMarked;
