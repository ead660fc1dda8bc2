package io.serviceregistry.cli.command.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.command.RegistryCtl;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AgentCommandTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --validate --config ~/good.yaml | 0 | instances: 1, errors: 0
        --validate --config ~ | 2 | bad.yaml:2: the key id is missing
        --validate --config ~ -o json | 2 | {"instances":1,"mistakes":["
        --validate --config ~/ping.def | 0 | ping.def:2: check command: exit code 1 is a warning, and the instance still gets calls
        --validate --config ~/strict.def -o json | 0 | "warnings":[]
        --config ~/absent | 2 | no such file or directory
        --validate | 2 | needs --config
        --drain 1s | 2 | specify --config
        --api-port 0 --state-file ~/absent/state | 2 | a writable directory
        --validate --consul-config ~/web.hcl --enable-local-script-checks --consul-node a | 0 | Consul node a; services: 1, checks: 1
        --validate --consul-config ~/web.hcl | 2 | script checks are disabled
        --validate --consul-node a --consul-config ~/dns.hcl | 2 | dns.hcl:2: ignoring ports.dns changes behavior: the agent answers no DNS
        --validate --consul-node a --consul-config ~/dns.hcl | 2 | pass --allow-ignored ports.dns,ui
        --validate --consul-node a --consul-config ~/dns.hcl -o json | 2 | "lost_settings":[{"name":"ports.dns",
        --validate --consul-node a --consul-config ~/dns.hcl --config ~/good.yaml --allow-ignored ui | 2 | pass --allow-ignored ui,ports.dns
        --validate --consul-node a --consul-config ~/dns.hcl --allow-ignored ui,ports.dns | 0 | not needed: data_dir
        --validate --config ~/good.yaml --allow-ignored ui | 2 | needs --consul-config
        --validate --config ~/good.yaml --api-port 0 --token-file ~/token | 2 | --api-port needs --api-token-file
        --validate --config ~/good.yaml --api-port 0 --token-file ~/token --api-token-file ~/token | 0 | errors: 0
        --validate --config ~/good.yaml --api-port 0 | 0 | errors: 0
        --consul-config ~/absent | 2 | no such file or directory
        --consul-node a/b | 2 | node name 'a/b'
        --consul-servers n1 | 2 | HOST:PORT
        --api-port 0 --enable-script-checks | 2 | need --consul
        --api-port 0 --api-bind 127.0.0.2 | 2 | needs --api-token-file
        --consul-bind docker0 | 2 | an IP address without a port
        --consul --allow-host * | 2 | expected: a host name
        --validate --consul-config ~/web.hcl --consul-bind 0.0.0.0 --enable-script-checks | 2 | callers on the network
        --api-port 70000 | 2 | 0 to 65535
        --api-port 0 --api-token-file ~/bad.yaml | 2 | one word
        """)
    void validatesFilesAndOptionsOffline(String options, int exitCode, String expected, @TempDir Path folder)
            throws IOException {
        Files.writeString(folder.resolve("good.yaml"), "services:\n- {service: web, id: 1}");
        Files.writeString(folder.resolve("bad.yaml"), "services:\n- service: db");
        Files.writeString(
                folder.resolve("web.hcl"),
                "service { name = \"web\", check { args = [\"true\"], interval = \"1s\" } }");
        Files.writeString(folder.resolve("dns.hcl"), "data_dir = \"/opt/consul\"\nports { dns = 53 }\nui = true");
        String redis = "services:\n- {service: redis, id: 1, check: {command: '%s'}}";
        Files.writeString(folder.resolve("ping.def"), redis.formatted("redis-cli ping"));
        Files.writeString(folder.resolve("strict.def"), redis.formatted("redis-cli ping || exit 2"));
        Files.writeString(folder.resolve("token"), "a-token-of-this-test");
        RecordingTerminal printed = new RecordingTerminal();
        String[] words = Stream.of(("agent " + options).split(" "))
                .map(word -> word.replace("~", folder.toString()))
                .toArray(String[]::new);

        int code = RegistryCtl.commandLine(new ProcessContext(
                        Map.of(), null, "registryctl", folder, printed.terminal(), new ManualClock()))
                .execute(words);

        assertThat(printed.out() + printed.err()).contains(expected);
        assertThat(code).isEqualTo(exitCode);
    }
}
