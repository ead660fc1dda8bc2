package io.serviceregistry.cli.agent.consul.config;

import io.netty.util.NetUtil;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.definition.YamlOrJsonParser;
import io.serviceregistry.cli.definition.YamlValue;
import io.serviceregistry.internal.file.TextFileReader;
import java.io.IOException;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings and definitions in the configuration files of a Consul agent. As in Consul, the files of a folder are read in alphabetical
 * order, a later value replaces an earlier one, and maps and definitions are merged. Not modified after {@link #read}.
 */
public final class ConsulAgentConfig {
    private static final Pattern FILE_NAME = Pattern.compile("(?i)[^.].*\\.(hcl|json)");
    private static final Pattern INTERFACE_TEMPLATE =
            Pattern.compile("\\{\\{\\s*GetInterfaceIP\\s+[\"`]([^\"`]+)[\"`]\\s*}}");
    /** The addresses that leave the choice to the agent. */
    private static final Pattern AUTOMATIC_ADDRESS =
            Pattern.compile("|0\\.0\\.0\\.0|\\[?::]?|\\{\\{\\s*GetPrivateIP\\s*}}");

    /** The services and checks of one namespace, by id. */
    private record Definitions(Map<String, AgentServiceDefinition> services, Map<String, AgentCheckDefinition> checks) {
        Definitions() {
            this(new LinkedHashMap<>(), new LinkedHashMap<>());
        }
    }

    private final Map<String, Definitions> namespaces = new TreeMap<>();
    private final Map<String, String> nodeMeta = new TreeMap<>();
    private final Map<String, String> taggedAddresses = new TreeMap<>();
    private final Map<String, YamlValue> settings = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private final IgnoredConsulSettings ignored = new IgnoredConsulSettings();
    private final CheckTlsSettings checkTls = new CheckTlsSettings();
    private String address = "";
    private int httpPort = 8500; // 0 if disabled
    private boolean remoteScripts;
    private boolean localScripts;
    private boolean leaveOnTerminate = true;

    private ConsulAgentConfig() {}

    /** Reads files and folders. Throws a {@link DefinitionException} at the first error, so that no partial configuration is used. */
    public static ConsulAgentConfig read(List<Path> paths) {
        ConsulAgentConfig config = new ConsulAgentConfig();
        for (Path path : paths) {
            for (Path file : filesOf(path)) {
                try {
                    config.add(file, TextFileReader.read(file));
                } catch (IOException e) {
                    throw unreadable(file, e);
                }
            }
        }
        config.resolve();
        return config;
    }

    static ConsulAgentConfig parse(Path file, String text) {
        ConsulAgentConfig config = new ConsulAgentConfig();
        config.add(file, text);
        config.resolve();
        return config;
    }

    public Collection<AgentServiceDefinition> services() {
        return namespaces.values().stream()
                .flatMap(each -> each.services().values().stream())
                .toList();
    }

    /** Returns the services of a namespace, which is empty for the default one. */
    public Collection<AgentServiceDefinition> services(String namespace) {
        return namespaces.getOrDefault(namespace, new Definitions()).services().values();
    }

    /** Returns the namespaces that have a definition. */
    public Set<String> namespaces() {
        return namespaces.keySet();
    }

    /** Returns all checks, including those within services. */
    public Collection<AgentCheckDefinition> checks() {
        return namespaces.values().stream()
                .flatMap(each -> each.checks().values().stream())
                .toList();
    }

    /** Returns the checks of a namespace. Those of the node are in the default one. */
    public Collection<AgentCheckDefinition> checks(String namespace) {
        return namespaces.getOrDefault(namespace, new Definitions()).checks().values();
    }

    /** Returns {@code node_name}, or an empty string. */
    public String nodeName() {
        return text("node_name");
    }

    /** Returns {@code node_id}, or an empty string. */
    public String nodeId() {
        return text("node_id");
    }

    public Map<String, String> nodeMeta() {
        return nodeMeta;
    }

    /** Returns the address to advertise, or an empty string for the address from which the agent reaches the registry. */
    public String address() {
        return address;
    }

    public Map<String, String> taggedAddresses() {
        return taggedAddresses;
    }

    /** Returns the port of the HTTP API, or empty if the files allow no plain HTTP over TCP. */
    public Optional<Integer> findHttpPort() {
        return httpPort == 0 ? Optional.empty() : Optional.of(httpPort);
    }

    /** Returns the token for requests that have none, or an empty string. */
    public String defaultToken() {
        return text("acl_token");
    }

    /** Returns true if files may define script checks. */
    public boolean localScripts() {
        return localScripts;
    }

    /** Returns true if API requests may define script checks. */
    public boolean remoteScripts() {
        return remoteScripts;
    }

    public CheckTlsSettings checkTls() {
        return checkTls;
    }

    public boolean leaveOnTerminate() {
        return leaveOnTerminate;
    }

    /** Returns all warnings, ending with those about the {@link #lostSettings}. */
    public List<String> warnings() {
        return Stream.of(warnings, ignored.describeHarmless(), ignored.lost())
                .flatMap(List::stream)
                .map(Object::toString)
                .toList();
    }

    /** Returns the ignored settings without which the host behaves differently. */
    public List<LostConsulSetting> lostSettings() {
        return ignored.lost();
    }

    private static List<Path> filesOf(Path path) {
        if (!Files.isDirectory(path)) {
            return List.of(path);
        }
        try (Stream<Path> files = Files.list(path)) {
            return files.filter(file -> FILE_NAME
                                    .matcher(String.valueOf(file.getFileName()))
                                    .matches()
                            && !Files.isDirectory(file))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw unreadable(path, e);
        }
    }

    private static DefinitionException unreadable(Path path, IOException cause) {
        String reason =
                cause instanceof AccessDeniedException ? "permission denied" : String.valueOf(cause.getMessage());
        return new DefinitionException(
                path.toString(), cause instanceof NoSuchFileException ? "no such file or directory" : reason);
    }

    private void add(Path file, String text) {
        boolean json = text.stripLeading().startsWith("{")
                || (file.toString().toLowerCase(Locale.ROOT).endsWith(".json") && !text.isBlank());
        ConsulFields root = new ConsulFields(json ? YamlOrJsonParser.json(file, text) : HclParser.parse(file, text));
        if (root.has("name")) {
            throw root.error(
                    "has a name at the top level, like the body of an API request (expected: within service or check)");
        }
        for (ConsulFields fields : root.objects("service", "services")) {
            Definitions defined = definitionsIn(fields.namespace(""));
            AgentServiceDefinition service = AgentServiceDefinition.read(fields);
            AgentServiceDefinition replaced = defined.services().put(service.id(), service);
            if (replaced != null) {
                replaced.checks().forEach(check -> defined.checks().remove(check.id(), check));
                warnings.add(fields.error("replaces an earlier " + service + "; give each one its own id")
                        .getMessage());
            }
            service.checks().forEach(check -> add(defined, fields, check));
        }
        for (ConsulFields fields : root.objects("check", "checks")) {
            String namespace = fields.namespace("");
            AgentCheckDefinition check = AgentCheckDefinition.read(fields);
            add(definitionsIn(check.serviceId().isEmpty() ? "" : namespace), fields, check);
        }
        addSettings(root);
        checkTls.add(file, root);
        ignored.addUnread(file, root);
    }

    private Definitions definitionsIn(String namespace) {
        return namespaces.computeIfAbsent(namespace, absent -> new Definitions());
    }

    private void add(Definitions defined, ConsulFields source, AgentCheckDefinition check) {
        if (defined.checks().put(check.id(), check) != null) {
            warnings.add(source.error("replaces an earlier " + check + "; give each one its own id")
                    .getMessage());
        }
    }

    private void addSettings(ConsulFields root) {
        for (String name : List.of(
                "node_name",
                "node_id",
                "bind_addr",
                "advertise_addr",
                "advertise_addr_wan",
                "acl_token",
                "enable_script_checks",
                "enable_local_script_checks",
                "leave_on_terminate")) {
            root.find(name).ifPresent(value -> settings.put(name, value));
        }
        ConsulFields tokens = root.object("acl").object("tokens");
        tokens.find("default").ifPresent(value -> settings.put("acl_token", value));
        tokens.find("agent")
                .ifPresent(value -> warnings.add(value.location() + ": ignoring the agent token; use --token-file"));
        root.object("ports")
                .find("http")
                .ifPresent(port -> httpPort = port.text().strip().startsWith("-") ? 0 : port.number(0, 65_535));
        root.find("client_addr").ifPresent(value -> settings.put("client_addr", value));
        root.object("addresses").find("http").ifPresent(value -> settings.put("addresses.http", value));
        root.object("node_meta").entries().forEach((key, value) -> nodeMeta.put(key, value.text()));
        root.object("tagged_addresses").entries().forEach((key, value) -> taggedAddresses.put(key, value.text()));
    }

    /** Converts the merged settings, and checks the references between definitions. */
    private void resolve() {
        Stream.of("node_name", "node_id", "acl_token").forEach(this::text); // rejects a list or an object
        remoteScripts = flag("enable_script_checks", false);
        localScripts = remoteScripts || flag("enable_local_script_checks", false);
        leaveOnTerminate = flag("leave_on_terminate", true);
        address = address(settings.containsKey("advertise_addr") ? "advertise_addr" : "bind_addr");
        resolveHttpAddress();
        checkTls.load(ignored);
        String wanAddress = address("advertise_addr_wan");
        if (!wanAddress.isEmpty()) {
            taggedAddresses.put("wan", wanAddress);
        }
        for (Definitions defined : namespaces.values()) {
            for (AgentCheckDefinition check : defined.checks().values()) {
                if (!check.serviceId().isEmpty() && !defined.services().containsKey(check.serviceId())) {
                    warnings.add(check + " belongs to the service " + check.serviceId() + ", which no file defines");
                }
            }
        }
    }

    /** A file can restrict the API, but not expose it: Consul's ACL and TLS settings, which protected that address, do not apply. */
    private void resolveHttpAddress() {
        String name = settings.containsKey("addresses.http") ? "addresses.http" : "client_addr";
        String listed = text(name).strip();
        if (Stream.of(listed.split("\\s+", -1)).allMatch(each -> each.startsWith("unix://"))) {
            httpPort = 0;
            lose(name, "Unix sockets are not supported");
        } else if (!listed.isEmpty() && !listed.equals("127.0.0.1")) {
            lose(name, "the Consul API listens only on 127.0.0.1 and the addresses of --consul-bind");
        }
        if (httpPort == 0) {
            warnings.add(
                    "the Consul API is off unless --consul-port is given, because ports.http or addresses.http disables its port");
        }
    }

    /** Returns an address setting. Of Consul's address templates, only the two common ones are supported. */
    private String address(String name) {
        String text = text(name).strip();
        Matcher template = INTERFACE_TEMPLATE.matcher(text);
        if (template.matches()) {
            Optional<String> found = findAddressOfInterface(template.group(1));
            if (found.isPresent()) {
                return found.get();
            }
        }
        boolean automatic = AUTOMATIC_ADDRESS.matcher(text).matches();
        if (!automatic && text.contains("{{")) {
            lose(name, "its template is not supported or yields no address; use --consul-advertise");
            return "";
        }
        return automatic ? "" : text;
    }

    private static Optional<String> findAddressOfInterface(String name) {
        try {
            return Stream.ofNullable(NetworkInterface.getByName(name))
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(each -> !each.isLinkLocalAddress())
                    .min(Comparator.comparingInt(each -> each.getAddress().length)) // IPv4 first
                    .map(NetUtil::toAddressString);
        } catch (SocketException e) {
            return Optional.empty();
        }
    }

    private void lose(String name, String consequence) {
        ignored.add(new LostConsulSetting(
                name, Objects.requireNonNull(settings.get(name)).location(), consequence));
    }

    private String text(String name) {
        return Optional.ofNullable(settings.get(name)).map(YamlValue::text).orElse("");
    }

    private boolean flag(String name, boolean otherwise) {
        return Optional.ofNullable(settings.get(name)).map(YamlValue::flag).orElse(otherwise);
    }
}
