import com.google.gson.Gson;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.balance.Balancer;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Sends calls with the JDK's client in {@code Balancer.call}. ../adapters.py describes the commands. Each object is one session. */
public class JdkCaller {
    private static RegistryClient registry;

    record Command(int number, String session, String name, Arguments args) {}

    record Reply(int status, String body) {}

    static final class Arguments {
        List<String> addresses;
        String service, adapter, direct, path, read;
        Map<String, String> headers;
        double timeout, cancel;
        int size;
        boolean upload, follow;
    }

    private final Map<Boolean, HttpClient> clients = new ConcurrentHashMap<>();
    private volatile String direct;
    private volatile Balancer balancer;

    public static void main(String[] args) {
        serve(JdkCaller::new);
    }

    static void serve(Supplier<JdkCaller> newSession) {
        PrintStream output = System.out;
        System.setOut(System.err); // for the log
        Gson json = new Gson();
        Map<String, JdkCaller> sessions = new HashMap<>();
        for (Scanner input = new Scanner(System.in, "UTF-8"); input.hasNextLine(); ) {
            Command command = json.fromJson(input.nextLine(), Command.class);
            JdkCaller session = sessions.computeIfAbsent(command.session(), name -> newSession.get());
            new Thread(() -> output.println(json.toJson(Map.of("number", command.number(), "result", session.execute(command)))))
                    .start();
        }
        System.exit(0);
    }

    void connect(Arguments a) throws Exception {
        direct = a.direct;
        if (direct.isEmpty()) {
            ServiceView view = registry(a.addresses).view(ViewQuery.of(a.service));
            view.awaitSynced(Duration.ofMinutes(1));
            balancer = Balancer.over(view::current).build();
        }
    }

    Reply send(Arguments a) throws Exception {
        InputStream upload = new ByteArrayInputStream(new byte[a.size]);
        if (!direct.isEmpty()) {
            return send(direct, upload, a);
        }
        return balancer.call(choice -> {
            Reply reply = send(choice.endpoint().uri(), upload, a);
            if (reply.status() == 503) {
                choice.failed();
            }
            return reply;
        });
    }

    final HttpClient http(boolean follow) {
        return clients.computeIfAbsent(follow, key -> HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(follow ? HttpClient.Redirect.NORMAL : HttpClient.Redirect.NEVER)
                .cookieHandler(new CookieManager())
                .build());
    }

    static Duration seconds(double value) {
        return Duration.ofMillis((long) (value * 1000));
    }

    private Object execute(Command command) {
        try {
            if (command.name().equals("connect")) {
                connect(command.args());
            }
            return command.name().equals("send") ? send(command.args()) : "";
        } catch (Exception e) {
            e.printStackTrace();
            if (command.name().equals("connect")) {
                System.exit(1);
            }
            return Map.of("error", e.getClass().getName());
        }
    }

    private Reply send(String base, InputStream upload, Arguments a) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + a.path));
        a.headers.forEach(request::header);
        if (a.size > 0) {
            request.POST(a.upload ? BodyPublishers.ofInputStream(() -> upload) : BodyPublishers.ofByteArray(new byte[a.size]));
        }
        if (a.cancel > 0) {
            CompletableFuture.delayedExecutor(seconds(a.cancel).toMillis(), TimeUnit.MILLISECONDS)
                    .execute(Thread.currentThread()::interrupt);
        }
        var response = http(a.follow)
                .sendAsync(request.build(), BodyHandlers.ofString())
                .get(seconds(a.timeout).toMillis(), TimeUnit.MILLISECONDS);
        return new Reply(response.statusCode(), response.body());
    }

    private static synchronized RegistryClient registry(List<String> addresses) {
        if (registry == null) {
            registry = RegistryClient.builder().addresses(addresses).build();
        }
        return registry;
    }
}
