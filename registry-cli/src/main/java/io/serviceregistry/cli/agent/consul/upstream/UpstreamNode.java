package io.serviceregistry.cli.agent.consul.upstream;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;

/**
 * The Consul API of one registry node.
 *
 * @param host the name that its certificate must have
 * @param address the resolved address
 */
record UpstreamNode(String host, InetSocketAddress address) {
    @Override
    public String toString() {
        return NetUtil.toSocketAddressString(host, address.getPort());
    }
}
