/**
 * The public API as REST and JSON. Paths, parameters and bodies are derived from the {@code google.api.http} annotations of the protobuf
 * schema, and every call goes to the gRPC service implementation. An annotated method is served and listed in {@code /openapi.json} without
 * further code. Only watches have handlers of their own, for server-sent events and long polling.
 */
@NullMarked
package io.serviceregistry.node.protocol.rest;

import org.jspecify.annotations.NullMarked;
