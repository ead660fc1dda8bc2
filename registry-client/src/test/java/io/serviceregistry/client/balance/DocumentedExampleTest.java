package io.serviceregistry.client.balance;

import static io.serviceregistry.client.testkit.TestInstances.refusing;
import static io.serviceregistry.client.testkit.TestInstances.snapshot;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.ServiceSnapshot;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Verifies that the load balancing example in docs/guides/client.md, copied here between the markers, compiles and works as documented. */
class DocumentedExampleTest {

    private static final Path HERE =
            Path.of("src/test/java/io/serviceregistry/client/balance/DocumentedExampleTest.java");

    private final View view = new View(snapshot(refusing(3)));
    private final List<String> called = new ArrayList<>();

    // example
    private final Balancer balancer = Balancer.over(view::current).zone("eu-1").build();

    String fetch(String path) throws IOException {
        return balancer.call(choice -> get(choice.endpoint().uri() + path));
    }
    // end of example

    @Test
    void retriesARefusedCallOnAnotherInstance() throws IOException {
        assertThat(fetch("/orders")).isEqualTo("answer 2");
        assertThat(called).hasSize(2).doesNotHaveDuplicates().allMatch(uri -> uri.endsWith("/orders"));
        assertThat(balancer.candidates()).allMatch(candidate -> candidate.outstanding() == 0);
    }

    @Test
    void documentationMatchesThisSource() throws IOException {
        String source = Files.readString(HERE);
        String example =
                source.substring(source.indexOf("    // example\n"), source.indexOf("    // end of example\n"));
        assertThat(Files.readString(Path.of("../docs/guides/client.md")))
                .contains(
                        example.replace("    // example\n", "").stripTrailing().stripIndent());
    }

    private String get(String uri) throws IOException {
        called.add(uri);
        if (called.size() == 1) {
            throw new ConnectException("connection refused");
        }
        return "answer " + called.size();
    }

    private record View(ServiceSnapshot current) {}
}
