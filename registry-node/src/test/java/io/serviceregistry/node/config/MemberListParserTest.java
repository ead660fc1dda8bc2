package io.serviceregistry.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.cluster.ClusterMember;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberListParserTest {
    @Test
    void aHostGetsTheDefaultPortsUnlessAnAddressOverridesOne() {
        assertThat(inFile("{id: n1, host: a.example}, {id: n2, host: 'fd00::2', grpc: 'lb:443'}"))
                .map(member -> member.addresses().toString())
                .containsExactly(
                        "grpc a.example:7401, peer a.example:7701, raft a.example:7601, http a.example:7501",
                        "grpc lb:443, peer [fd00::2]:7701, raft [fd00::2]:7601, http [fd00::2]:7501");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1=a;n2=[::2]", "n1=a; n2=::2;", "n1=a,n2=::2", "n1=a, n2=::2"})
    void theVariableTakesHostsSeparatedBySemicolonsOrCommas(String text) {
        assertThat(MemberListParser.fromVariable(text)).isEqualTo(inFile("{id: n1, host: a}, {id: n2, host: '::2'}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a:7401", "[::1]:7401", "https://a", "a b"})
    void aHostWithAPortOrASchemeIsRejected(String host) {
        assertThatThrownBy(() -> inFile("{id: n1, host: '" + host + "'}"))
                .hasMessageContainingAll("cluster.members[0].host", "without a port");
    }

    @Test
    void aMemberWithoutAnyAddressLacksItsHost() {
        assertThatThrownBy(() -> inFile("{id: n1}")).hasMessage("cluster.members[0].host is missing");
    }

    private static List<ClusterMember> inFile(String members) {
        String yaml = "cluster: {id: c, members: [" + members + "]}\nnode: {id: n1, data-dir: d}";
        return NodeConfigLoader.parse(yaml, Map.of()).cluster().members();
    }
}
