package io.serviceregistry.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.serviceregistry.internal.LastKnownHostResolver;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LastKnownHostResolverTest {
    private final Map<String, InetAddress> names = new HashMap<>();
    private final LastKnownHostResolver hosts = new LastKnownHostResolver(this::lookUp);

    @Test
    void returnsTheLastResultWhileLookupsFail() throws UnknownHostException {
        names.put("n1", address(1));
        assertThat(hosts.addresses("n1")).containsExactly(address(1));
        names.clear();
        assertThat(hosts.addresses("n1")).containsExactly(address(1));
        names.put("n1", address(2));
        assertThat(hosts.addresses("n1")).containsExactly(address(2));
    }

    @Test
    void failsForAHostThatWasNeverResolved() {
        assertThat(hosts.last("n1")).isEmpty();
        assertThatExceptionOfType(UnknownHostException.class).isThrownBy(() -> hosts.addresses("n1"));
    }

    @Test
    void localhostIsTheHostWhoseOwnNameResolvesToALoopbackAddress() throws UnknownHostException {
        names.put("localhost", InetAddress.getLoopbackAddress());
        names.put("n1", InetAddress.getByAddress(new byte[] {127, 0, 1, 1}));
        names.put("elsewhere", InetAddress.getByAddress(new byte[] {(byte) 203, 0, 113, 7}));
        assertThat(hosts.isSameHost("localhost", "n1")).isTrue();
        assertThat(hosts.isSameHost("elsewhere", "n1")).isFalse();
        assertThat(hosts.isSameHost("localhost", "elsewhere")).isFalse();
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        if (!names.containsKey(host)) {
            throw new UnknownHostException(host);
        }
        return new InetAddress[] {names.get(host)};
    }

    private static InetAddress address(int last) throws UnknownHostException {
        return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last});
    }
}
