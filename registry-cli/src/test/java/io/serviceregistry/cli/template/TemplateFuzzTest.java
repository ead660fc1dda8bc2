package io.serviceregistry.cli.template;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.node.testkit.ParserFuzzer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Verifies that any template is either rendered or rejected with a user-facing error. */
class TemplateFuzzTest {
    private static final List<InstanceSpec> ONE = List.of(InstanceSpec.of("web", "w1", "http://10.0.0.7:8080"));

    @Test
    void templates() {
        String good =
                "{{! ü }}{{#service shop/web zone=a}}{{host}}:{{port}}{{#tags}}{{.}}{{/tags}}{{^-last}},{{/-last}}\n"
                        + "{{/service}}{{^service web}}none{{/service}}{{#services a/}}{{name}}{{#instances}}{{id}}{{/instances}}{{/services}}{{=< >=}}<#service b><id></service b>";

        ParserFuzzer.text(
                getClass(),
                good,
                CliException.class,
                text -> new FileTemplate("t", text, "default")
                        .render(query -> TemplateSectionInstances.ofHealthy(ONE), warning -> {}));
    }
}
