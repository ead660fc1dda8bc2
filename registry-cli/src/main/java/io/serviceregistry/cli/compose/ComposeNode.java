package io.serviceregistry.cli.compose;

/**
 * A registry node that runs in a Docker Compose container.
 *
 * @param id the node id
 * @param service the name of the Compose service
 * @param container the id of the current container, which changes if the container is recreated
 */
public record ComposeNode(String id, String service, String container) {}
