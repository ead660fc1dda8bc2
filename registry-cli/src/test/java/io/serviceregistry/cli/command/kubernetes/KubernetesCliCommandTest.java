package io.serviceregistry.cli.command.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.RunningCommand;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KubernetesCliCommandTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--cluster a/b | --cluster 'a/b'",
                "--cluster prod | pass --kube-api",
                "--cluster prod --kube-api https://admin:secret@127.0.0.1 | --kube-api is invalid",
                "--cluster prod --kube-api http://k8s.invalid --kube-token-file token | needs an https:// URL",
                "--cluster prod --kube-api https://127.0.0.1 --kube-token-file absent | absent: no such file",
                "--cluster prod --kube-api https://127.0.0.1 --kube-ca absent | --kube-ca",
                "--cluster prod --allow-cidr 10.0.0.0/33 | --allow-cidr '10.0.0.0/33'",
                "--cluster prod --create-services * | needs --allow-cidr",
                "--cluster prod --create-services * --allow-cidr 10.0.0.0/8 --kube-namespace shop | --create-in 'default'",
                "--cluster prod --istio-domain registry.internal | needs --allow-cidr",
                "--cluster prod --istio-region eu | needs --istio-domain",
                "--cluster prod --allow-cidr 10.0.0.0/8 --istio-domain *.internal | a DNS name",
                "--cluster prod --allow-cidr 10.0.0.0/8 --istio-domain .SVC.cluster.local. | other than that of the Services",
                "--cluster prod --map-namespace shop=a,shop=b | only once",
                "--cluster prod --watch-timeout 10ms | (expected: 1s to 1d)"
            })
    void anInvalidOptionIsAUsageError(String arguments, String message) {
        RunningCommand command =
                new RunningCommand(new ManualClock(), List.of(("kubernetes " + arguments).split(" ", -1)));

        assertThat(command.awaitExit()).isEqualTo(2);
        assertThat(command.printed().err()).contains(message).doesNotContain("secret");
    }
}
