import com.google.gson.Gson;
import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;

/**
 * Executes five commands of the conformance suite. It keeps all default settings, and works with the client of any release.
 * Each object is one session.
 */
public final class DefaultsDriver {
    record Command(int number, String session, String name, Arguments args) {}

    record Arguments(
            List<String> addresses, String service, String id, String uri, String ca_file, String token_file) {}

    private RegistryClient client;
    private ServiceView view;

    public static void main(String[] args) {
        Gson json = new Gson();
        Map<String, DefaultsDriver> sessions = new HashMap<>();
        for (Scanner input = new Scanner(System.in, "UTF-8"); input.hasNextLine(); ) {
            Command command = json.fromJson(input.nextLine(), Command.class);
            Object result = sessions.computeIfAbsent(command.session(), name -> new DefaultsDriver())
                    .execute(command.name(), command.args());
            System.out.println(json.toJson(Map.of("number", command.number(), "result", result)));
        }
        System.exit(0);
    }

    private Object execute(String name, Arguments a) {
        switch (name) {
            case "connect" ->
                client = RegistryClient.builder()
                        .addresses(a.addresses())
                        .tls(ClientTls.trusting(Path.of(a.ca_file())))
                        .tokenFile(Path.of(a.token_file()))
                        .build();
            case "register" -> client.keepRegistered(InstanceSpec.of(a.service(), a.id(), a.uri()));
            case "lookup" -> client.discover(ServiceQuery.of(a.service()));
            case "watch" -> view = client.view(ViewQuery.of(a.service()));
            case "instances" -> {
                return view.current().all().stream()
                        .map(instance -> instance.key().instanceId())
                        .toList();
            }
            default -> throw new IllegalArgumentException(name);
        }
        return "";
    }
}
