/**
 * Internal code that the node, the client library and registryctl share: readers of keys, certificates and tokens, host name resolution,
 * and the syntax of durations and CIDR blocks. It is not API, and may change in any release. It must use only the JDK, JSpecify and the gRPC
 * API, because it ends up on the class path of every application. A package that the client does not need belongs in registry-common.
 */
package io.serviceregistry.internal;
