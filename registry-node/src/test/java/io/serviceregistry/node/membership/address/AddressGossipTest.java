package io.serviceregistry.node.membership.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.NodeAddresses;
import io.serviceregistry.node.config.value.HostPort;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AddressGossipTest {
    private final AddressBook book = new AddressBook("n1", new AddressBookTest.InMemoryStore());
    private final AddressGossip exchange = new AddressGossip(
            "n1",
            List.of(new ClusterConfig("test", List.of(new ClusterMember("n2", at("b"))))),
            book,
            new CountedCalls(),
            () -> {});
    private boolean reachable = true;
    private int calls;

    @Test
    void deliveredEntriesAreRepeatedRarely() {
        rounds(AddressGossip.RESEND_ROUNDS);
        assertThat(calls).isEqualTo(1);
        rounds(1);
        assertThat(calls).isEqualTo(2);
    }

    @Test
    void aChangeIsSentInTheNextRound() {
        rounds(1);
        book.announce("n3", at("c"));
        rounds(2);
        assertThat(calls).isEqualTo(2);
    }

    @Test
    void anUnreachableNodeIsCalledInEveryRound() {
        reachable = false;
        rounds(3);
        assertThat(calls).isEqualTo(3);
    }

    private void rounds(int count) {
        for (int i = 0; i < count; i++) {
            exchange.run();
        }
    }

    private static NodeAddresses at(String host) {
        return NodeAddresses.parse(port -> port.isRequired() ? host + ':' + (port.ordinal() + 1) : "");
    }

    private final class CountedCalls implements AddressGossipClient {
        @Override
        public CompletableFuture<List<AddressBookEntry>> exchange(
                HostPort address, Collection<AddressBookEntry> entries, Duration timeout) {
            calls++;
            return reachable
                    ? CompletableFuture.completedFuture(List.copyOf(entries))
                    : CompletableFuture.failedFuture(new IllegalStateException("unreachable"));
        }

        @Override
        public void retainConnections(Set<HostPort> addresses) {}

        @Override
        public void close() {}
    }
}
