/** Eureka's instance record, its JSON and XML forms, and its mapping to and from registry instances. */
@NullMarked
package io.serviceregistry.node.protocol.eureka.model;

import org.jspecify.annotations.NullMarked;
