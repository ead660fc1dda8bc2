/**
 * The API operations, independent of any transport, with their validation, admission control and read consistency. Protocol servers
 * translate requests and responses to and from the types in this package and its sub-packages.
 */
@NullMarked
package io.serviceregistry.node.api;

import org.jspecify.annotations.NullMarked;
