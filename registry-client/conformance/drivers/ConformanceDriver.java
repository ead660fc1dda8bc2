import com.google.gson.FieldNamingPolicy;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.annotations.SerializedName;
import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.balance.BalancedCall;
import io.serviceregistry.client.balance.Balancer;
import io.serviceregistry.client.balance.Choice;
import io.serviceregistry.client.balance.PanicRule;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Drives the Java client. ../sessions.py describes the commands. Each object is one session. */
public final class ConformanceDriver {
    private static final Gson JSON = new GsonBuilder()
            .setFieldNamingPolicy(FieldNamingPolicy.LOWER_CASE_WITH_UNDERSCORES)
            .create();

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    record Command(int number, String session, String name, Arguments args) {}

    static final class Arguments {
        List<String> addresses;
        String namespace, tokenFile, caFile, certFile, keyFile, service, uri, id, hanging;
        String zone = "", selector = "", failing = "", body = "", header = "";
        Set<String> tags = Set.of();
        Map<String, String> metadata = Map.of();
        ReportedStatus status;
        int ttl = 15, weight, warmup, count, timeout = 60;
        boolean stream, once;

        @SerializedName("throw")
        boolean throwsUnknown;
    }

    private volatile RegistryClient client;
    private volatile Registration registration;
    private volatile ServiceView view;
    private volatile Balancer balancer;

    public static void main(String[] args) {
        Map<String, ConformanceDriver> sessions = new HashMap<>();
        for (Scanner input = new Scanner(System.in, "UTF-8"); input.hasNextLine(); ) {
            Command command = JSON.fromJson(input.nextLine(), Command.class);
            ConformanceDriver session = sessions.computeIfAbsent(command.session(), name -> new ConformanceDriver());
            new Thread(() -> System.out.println(JSON.toJson(session.reply(command)))).start();
        }
        System.exit(0);
    }

    private Map<String, Object> reply(Command command) {
        try {
            return Map.of("number", command.number(), "result", execute(command.name(), command.args()));
        } catch (Exception e) {
            return Map.of("number", command.number(), "error", e.toString());
        }
    }

    private Object execute(String name, Arguments a) throws Exception {
        switch (name) {
            case "connect" -> connect(a);
            case "register" -> register(a);
            case "update" -> update(a);
            case "watch" -> {
                view = client.view(ViewQuery.of(a.service).withSelector(a.selector));
                balancer = Balancer.over(view::current).zone(a.zone).build();
            }
            case "close" -> client.close();
            default -> {
                return query(name, a);
            }
        }
        return "";
    }

    private Object query(String name, Arguments a) throws Exception {
        return switch (name) {
            case "state" -> state();
            case "instances" -> ids(view.current().all());
            case "stale" -> !view.isConnected();
            case "lookup" ->
                ids(client.discover(ServiceQuery.of(a.service).withSelector(a.selector)).instances());
            case "choose" -> choose(a);
            case "call", "call_function" -> call(a);
            default -> throw new IllegalArgumentException(name);
        };
    }

    private void connect(Arguments a) {
        var builder = RegistryClient.builder().addresses(a.addresses);
        if (a.namespace != null) {
            builder.namespace(a.namespace);
        }
        ClientTls tls = ClientTls.trusting(Path.of(a.caFile));
        builder.tls(a.certFile == null ? tls : tls.withCertificate(Path.of(a.certFile), Path.of(a.keyFile)));
        client = (a.tokenFile == null ? builder : builder.tokenFile(Path.of(a.tokenFile))).build();
    }

    private void register(Arguments a) {
        InstanceSpec spec = InstanceSpec.of(InstanceKey.of(a.service, a.id))
                .withEndpoint("", a.uri)
                .withZone(a.zone)
                .withTags(a.tags)
                .withMetadata(a.metadata)
                .withWarmup(Duration.ofSeconds(a.warmup))
                .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(a.ttl)));
        registration = client.keepRegistered(spec);
    }

    private void update(Arguments a) {
        if (a.status != null) {
            registration.updateStatus(a.status).join();
        }
        if (a.weight != 0) {
            registration.updateWeight(a.weight).join();
        }
        if (!a.metadata.isEmpty()) {
            registration.updateMetadata(a.metadata).join();
        }
    }

    private List<String> state() {
        RegistrationState state = registration.state();
        String name = state.getClass().getSimpleName().toLowerCase(Locale.ROOT);
        return List.of(
                state instanceof RegistrationState.Fenced ? "replaced" : name,
                state instanceof RegistrationState.Registered lease ? Long.toString(lease.leaseId()) : "");
    }

    private Map<String, Integer> choose(Arguments a) {
        Map<String, Integer> counts = new HashMap<>();
        for (int i = 0; i < a.count; i++) {
            Choice choice = balancer.choose();
            String id = choice.instance().key().instanceId();
            counts.merge(id, 1, Integer::sum);
            if (List.of(a.failing.split(" ")).contains(id)) {
                choice.failed();
            } else if (!id.equals(a.hanging)) {
                choice.succeeded();
            }
        }
        return counts;
    }

    private String call(Arguments a) throws Exception {
        InputStream stream = new ByteArrayInputStream(a.body.getBytes(StandardCharsets.UTF_8));
        BalancedCall<String, Exception> send = choice -> {
            if (a.throwsUnknown) {
                throw new IllegalStateException("unknown");
            }
            HttpRequest request = HttpRequest.newBuilder(URI.create(choice.endpoint().uri()))
                    .header("note", a.header)
                    .POST(a.stream ? BodyPublishers.ofInputStream(() -> stream) : BodyPublishers.ofString(a.body))
                    .build();
            return HTTP.sendAsync(request, BodyHandlers.ofString())
                    .get(a.timeout, TimeUnit.SECONDS)
                    .body();
        };
        return a.once ? balancer.callOnce(send) : balancer.call(send);
    }

    private static List<String> ids(List<Instance> instances) {
        return PanicRule.never().select(instances).instances().stream()
                .map(instance -> instance.key().instanceId())
                .toList();
    }
}
