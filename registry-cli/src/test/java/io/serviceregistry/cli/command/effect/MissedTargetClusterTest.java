package io.serviceregistry.cli.command.effect;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.serviceregistry.cli.command.effect.TargetCases.Case;
import io.serviceregistry.cli.command.effect.TargetCases.IfAbsent;
import io.serviceregistry.cli.command.effect.TargetNode.Result;
import io.serviceregistry.cli.testkit.Operations;
import io.serviceregistry.cli.testkit.RpcCall;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.protocol.consul.ConsulPermissionTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import picocli.CommandLine;

/**
 * Success means that it happened. Sends every change in {@link TargetCases} for a target that does not exist, a blank one, and one in
 * another namespace, and compares the response with the replicated state. A new command or route fails this test until it has a case.
 */
class MissedTargetClusterTest {
    private static final String HERE = "default";
    private static final String ELSEWHERE = "elsewhere";
    private static final String CASES = "io.serviceregistry.cli.command.effect.TargetCases#";
    private static final String UNCHANGED = "Nothing changed|\"unchanged\": ?true";
    private static final String FAILED_ITEM = "RENEWAL_STATUS_UNKNOWN";
    private static final AtomicInteger NAMES = new AtomicInteger();

    private static TargetNode node;
    private static List<Integer> freePorts;
    private static List<MethodDescriptor> methods;

    private interface Sender {
        Result send(String request) throws Exception;
    }

    /** A response, and the objects that were added, removed or changed during the call. */
    private record Effect(Result result, List<String> changed) {}

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = new TargetNode(folder);
        freePorts = FreePorts.find(3);
        Files.writeString(folder.resolve("keys.json"), "[{\"key\": \"k\", \"flags\": 0, \"value\": \"AA==\"}]");
        methods = RpcCall.methodsOf(node.channel);
        assertThat(node.command(Map.of(), "backup save ~/empty.backup").succeeded())
                .isTrue();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @FieldSource(CASES + "COMMANDS")
    void aCommandChangesOnlyWhatItNames(Case row) throws Exception {
        Sender command = line -> node.command(Map.of(), line);
        verify(row, command, false, true);
        if (row.request().endsWith(" -n $ns") && row.target() != Target.NONE) {
            String line = expand(row, HERE, row.target().create(node, ELSEWHERE, newName()))
                    .replace(" -n " + HERE, "");
            Effect effect = effectOf(() -> node.command(Map.of("REGISTRY_NAMESPACE", ELSEWHERE), line));

            assertThat(effect.result().succeeded())
                    .as("with REGISTRY_NAMESPACE: %s", effect)
                    .isTrue();
            assertThat(effect.changed())
                    .as("with REGISTRY_NAMESPACE")
                    .isNotEmpty()
                    .allMatch(object -> object.contains(ELSEWHERE));
        }
    }

    @ParameterizedTest
    @FieldSource(CASES + "RPCS")
    void anRpcChangesOnlyWhatItNames(Case row) throws Exception {
        // Protobuf does not transmit an empty string, so a node cannot tell a blank namespace from an omitted one.
        verify(row, request -> node.grpc(rpc(request)), true, false);
        if (!RpcCall.routesOf(rpc(row.request()).method()).isEmpty()) {
            verify(row, request -> node.http(rpc(request).findRestRequest().orElseThrow()), true, true);
        }
    }

    @ParameterizedTest
    @FieldSource(CASES + "ROUTES")
    void aRouteChangesOnlyWhatItNames(Case row) throws Exception {
        verify(row, node::http, false, true);
    }

    @Test
    void everyCommandWithANamespaceRejectsABlankOne() {
        assertThat(node.commands())
                .filteredOn(command -> command.getCommandSpec().findOption("--namespace") != null)
                .isNotEmpty()
                .allSatisfy(command -> {
                    String name = Operations.nameOf(command);
                    String line = name + requiredArguments(command);
                    assertThat(node.command(Map.of(), name + " --namespace=" + requiredArguments(command))
                                    .text())
                            .as(line)
                            .startsWith("2 ")
                            .contains("--namespace: empty");
                    if (!line.startsWith("federation")) {
                        assertThat(node.command(Map.of("REGISTRY_NAMESPACE", ""), line)
                                        .text())
                                .as(line)
                                .startsWith("2 ")
                                .contains("REGISTRY_NAMESPACE: empty");
                    }
                });
    }

    @Test
    void applyWritesNothingToDefaultIfTheVariableNamesAnotherNamespace() throws Exception {
        Files.writeString(node.folder.resolve("keys.yaml"), "set: s\nkeys: [{key: applied, value: x}]\n");
        String line = "apply -f ~/keys.yaml";

        assertRejected("apply", effectOf(() -> node.command(Map.of("REGISTRY_NAMESPACE", ELSEWHERE), line)));
        assertThat(effectOf(() -> node.command(Map.of("REGISTRY_NAMESPACE", HERE), line))
                        .changed())
                .isNotEmpty();
    }

    @Test
    void applyChangesOnlyWhatAnEntryNames() throws Exception {
        String key = Target.KEY.create(node, ELSEWHERE, newName());
        Sender apply = entry -> {
            Files.writeString(node.folder.resolve("entry.yaml"), "set: t\nkeys: [{value: x, " + entry + "}]\n");
            return node.command(Map.of(), "apply -f ~/entry.yaml");
        };

        assertRejected("blank", effectOf(() -> apply.send("key: ''")));
        assertRejected("blank namespace", effectOf(() -> apply.send("namespace: '', key: " + key)));
        assertThat(effectOf(() -> apply.send("key: " + key)).changed())
                .isNotEmpty()
                .noneMatch(object -> object.contains(ELSEWHERE));
    }

    @Test
    void lockTakesOnlyTheLockThatItNames() throws Exception {
        String held = 'l' + Target.LOCK.create(node, ELSEWHERE, newName());
        String line = "lock --try " + held + " true";

        assertRejected("blank", effectOf(() -> node.command(Map.of(), "lock --try  true")));
        assertThat(node.command(Map.of("REGISTRY_NAMESPACE", ELSEWHERE), line).text())
                .startsWith("8 ");
        Effect here = effectOf(() -> node.command(Map.of(), line));
        assertThat(here.result().text()).startsWith("0 ");
        assertThat(here.changed()).noneMatch(object -> object.contains(ELSEWHERE));
    }

    @Test
    void theAgentTakesItsDefaultNamespaceFromTheVariable() throws Exception {
        Files.writeString(
                node.folder.resolve("agent.yaml"),
                "services: [{service: web, id: a}, {service: web, id: a, namespace: elsewhere}]\n");
        String line = "agent --validate --config ~/agent.yaml";

        assertThat(node.command(Map.of(), line).text()).startsWith("0 ");
        assertThat(node.command(Map.of("REGISTRY_NAMESPACE", ELSEWHERE), line).text())
                .contains("elsewhere/web/a is already defined");
        assertThat(node.command(Map.of("REGISTRY_NAMESPACE", ""), line).text()).contains("REGISTRY_NAMESPACE: empty");
    }

    @Test
    void resumingLocksThatAreNotSuspendedSaysThatNothingChanged() throws Exception {
        for (String wait : List.of("wait", "remotes")) {
            assertThat(node.command(Map.of(), "backup resume-locks --skip-" + wait)
                            .text())
                    .startsWith("0 Nothing changed");
            assertThat(node.http("POST /v1/locks/resume {'skip_" + wait + "': true}")
                            .text())
                    .containsPattern(UNCHANGED);
        }
    }

    @Test
    void anImportReplacesOnlyTheInstanceThatItNames() throws Exception {
        String name = newName();
        Effect stored = effectOf(() -> node.http("PUT /v1/agent/service/register {'Name': '" + name + "', 'Port': 2}"));
        assertThat(stored.changed()).isNotEmpty();
        var instance = node.inspector.state().services().values().stream()
                .flatMap(service -> service.instances().values().stream())
                .filter(each -> each.spec().key().service().service().equals(name))
                .findFirst()
                .orElseThrow();
        String valid = """
                ImportInstance {'if_lease_id': '%d', 'instance': {'protocol': 'consul', 'document': '%s', 'spec': {'lease': {'no_ttl': true},
                'key': {'namespace': 'default', 'service': '%s', 'instance_id': '%s'}, 'endpoints': [{'uri': '%s'}], 'weight': 2}}}""".formatted(
                        instance.leaseId(),
                        instance.spec().origin().document().replace("\"", "\\'"),
                        name,
                        instance.spec().key().instanceId(),
                        instance.spec().endpoints().get(0).uri());
        Sender sender = request -> node.grpc(rpc(request));

        assertRejected("blank", effectOf(() -> sender.send(valid.replace(name, ""))));
        for (String other : List.of(valid.replace(name, newName()), valid.replace("'default'", "'elsewhere'"))) {
            Effect created = effectOf(() -> sender.send(other));
            assertThat(created.changed())
                    .as("%s", created)
                    .isNotEmpty()
                    .noneMatch(each -> each.contains(HERE + '/' + name));
        }
        Effect effect = effectOf(() -> sender.send(valid));
        assertThat(effect.changed()).as("existing: %s", effect).isNotEmpty();
    }

    @Test
    void anEventNeedsAName() throws Exception {
        assertRejected("blank", effectOf(() -> node.http("PUT /v1/event/fire/")));
        assertThat(node.http("PUT /v1/event/fire/deploy").succeeded()).isTrue();
    }

    @Test
    void aServiceWithItsNamespaceTakesPrecedenceOverTheVariable() {
        assertThat(node.command(Map.of("REGISTRY_NAMESPACE", ELSEWHERE), "hold extend shop/web --for 1m")
                        .text())
                .contains("shop/web is not in self-preservation");
    }

    @Test
    void everyCommandHasACase() {
        List<String> names = node.commands().stream().map(Operations::nameOf).toList();
        List<String> covered = TargetCases.COMMANDS.stream()
                .flatMap(row -> names.stream()
                        .filter(name -> row.request().startsWith(name + ' '))
                        .max(Comparator.comparingInt(String::length))
                        .stream())
                .toList();

        assertThat(names)
                .filteredOn(name -> !covered.contains(name))
                .containsExactlyInAnyOrderElementsOf(concat(
                        concat(TargetCases.COMMANDS_WITHOUT_TARGET, TargetCases.TRANSIENT_COMMANDS),
                        TargetCases.OTHER_COMMANDS));
    }

    @Test
    void everyRpcHasACase() {
        assertThat(methods)
                .filteredOn(method -> RpcCall.routesOf(method).stream().noneMatch(route -> route.startsWith("GET ")))
                .map(MethodDescriptor::getName)
                .filteredOn(name ->
                        TargetCases.RPCS.stream().noneMatch(row -> row.request().startsWith(name + ' ')))
                .containsExactlyInAnyOrderElementsOf(concat(
                        concat(TargetCases.RPCS_WITHOUT_TARGET, TargetCases.RPCS_WITH_OWN_TEST),
                        TargetCases.OTHER_RPCS));
    }

    @Test
    void everyRouteHasACase() throws Exception {
        List<String> requests = new ArrayList<>(TargetCases.ROUTES_WITHOUT_TARGET);
        TargetCases.ROUTES.forEach(row -> requests.add(row.request().replace("/_node/$t", "")));
        for (Case row : TargetCases.RPCS) {
            rpc(expand(row, HERE, "t")).findRestRequest().ifPresent(requests::add);
        }
        methods.stream()
                .filter(method -> TargetCases.RPCS_WITHOUT_TARGET.contains(method.getName()))
                .forEach(method -> requests.addAll(RpcCall.routesOf(method)));

        assertThat(concat(node.inspector.httpRoutes(), node.inspector.consulOperations()))
                .filteredOn(route -> !route.startsWith("GET ")
                        && !ConsulPermissionTable.ROUTES.contains(route)
                        && !route.matches("/(ui(/.*)?|livez|readyz|metrics|openapi.json)?"))
                .isNotEmpty()
                .filteredOn(
                        route -> requests.stream().noneMatch(request -> request.matches(Operations.patternOf(route))))
                .isEmpty();
    }

    /** Sends the request for each kind of missed target, and last for one that exists, which shows that the request is valid. */
    private static void verify(Case row, Sender sender, boolean json, boolean rejectsBlankNamespace) throws Exception {
        Target target = row.target();
        String existing = target.create(node, HERE, newName());

        verifyMiss(row, "absent", effectOf(() -> sender.send(expand(row, HERE, target.absent(newName())))));
        if (target.hasNamespace() && target != Target.LEASE) { // a lease id is unique in the cluster
            String other = target.create(node, ELSEWHERE, newName());
            verifyMiss(row, "in another namespace", effectOf(() -> sender.send(expand(row, HERE, other))));
        }
        if (rejectsBlankNamespace || !blankMeansOmitted(row)) {
            verifyBlank(row, effectOf(() -> sender.send(expand(row, HERE, target.blank(json)))));
        }
        if (rejectsBlankNamespace && row.request().contains("$ns")) {
            assertRejected("blank namespace", effectOf(() -> sender.send(expand(row, "", existing))));
        }
        if (target != Target.NONE) {
            Effect effect = effectOf(() -> sender.send(expand(row, HERE, existing)));
            assertThat(effect.result().succeeded()).as("existing: %s", effect).isTrue();
            assertThat(effect.result().text()).as("existing").doesNotContainPattern(UNCHANGED);
            assertThat(effect.changed()).as("existing: %s", effect).isNotEmpty();
        }
    }

    private static void verifyMiss(Case row, String miss, Effect effect) {
        if (row.ifAbsent() == IfAbsent.FAILS) {
            assertRejected(miss, effect);
            return;
        }
        assertThat(effect.result().succeeded()).as("%s: %s", miss, effect).isTrue();
        if (row.ifAbsent() == IfAbsent.CREATES) {
            assertThat(effect.changed()).as(miss).isNotEmpty().noneMatch(object -> object.contains(ELSEWHERE));
            return;
        }
        assertThat(effect.changed()).as(miss).isEmpty();
        if (row.ifAbsent() == IfAbsent.IDEMPOTENT || row.ifAbsent() == IfAbsent.ITEM_FAILS) {
            assertThat(effect.result().text())
                    .as(miss)
                    .containsPattern(row.ifAbsent() == IfAbsent.IDEMPOTENT ? UNCHANGED : FAILED_ITEM);
        }
    }

    private static void verifyBlank(Case row, Effect effect) {
        if (row.ifAbsent() == IfAbsent.ITEM_FAILS && effect.result().succeeded()) {
            verifyMiss(row, "blank", effect);
        } else if (row.ifAbsent() == IfAbsent.REPLICATED) {
            assertThat(effect.result().text()).contains("\"statusCode\":400");
            assertThat(effect.changed()).isEmpty();
        } else {
            assertRejected("blank", effect);
        }
    }

    /** Returns true if the target is an optional field, which gRPC omits if it is empty. */
    private static boolean blankMeansOmitted(Case row) {
        return row.request().matches("(SetQuota|TransferLeadership|ResumeLocks) .*");
    }

    private static void assertRejected(String miss, Effect effect) {
        assertThat(effect.result().succeeded()).as("%s: %s", miss, effect).isFalse();
        assertThat(effect.changed()).as(miss).isEmpty();
    }

    private static Effect effectOf(Callable<Result> call) throws Exception {
        Set<String> before = node.objects();
        Result result = call.call();
        Set<String> after = node.objects();
        return new Effect(
                result,
                Stream.concat(before.stream(), after.stream())
                        .filter(object -> before.contains(object) != after.contains(object))
                        .toList());
    }

    private static RpcCall rpc(String request) {
        return RpcCall.parse(methods, request);
    }

    private static String requiredArguments(CommandLine command) {
        StringBuilder line = new StringBuilder();
        Map<String, String> values = Map.of("--status", "DOWN", "--for", "1m", "--client", "go");
        command.getCommandSpec().options().stream()
                .filter(option -> option.required()
                        && option.group() == null
                        && !option.longestName().equals("--namespace"))
                .forEach(option -> line.append(' ')
                        .append(option.longestName())
                        .append('=')
                        .append(values.getOrDefault(option.longestName(), "1")));
        command.getCommandSpec()
                .positionalParameters()
                .forEach(parameter -> line.append(" 1".repeat(parameter.arity().min())));
        return line.toString();
    }

    private static String expand(Case row, String namespace, String target) {
        String request = row.request().replace("$ns", namespace).replace("$t", target);
        for (int i = 0; i < freePorts.size(); i++) {
            request = request.replace("$free" + (i + 1), "127.0.0.1:" + freePorts.get(i));
        }
        return request;
    }

    /** Returns a name that is no prefix of another. */
    private static String newName() {
        return "t" + NAMES.incrementAndGet() + 'x';
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
