package io.serviceregistry.cli.command;

import java.util.List;
import java.util.Set;

/** The tasks by which {@code registryctl --help} and the manual group the top-level commands. Each command belongs to exactly one. */
enum HelpTopic {
    DISCOVERY("Find services", "services", "discover", "instance", "watch", "namespaces"),
    REGISTRATION("Register instances", "register", "renew", "update", "deregister"),
    TRAFFIC("Control traffic", "drain", "undrain", "weight", "override"),
    INCIDENTS("Investigate an incident", "history", "losses", "hold", "consumers", "top", "debug"),
    INTEGRATIONS("Connect hosts, proxies and Kubernetes", "agent", "template", "xds", "kubernetes"),
    FILES("Manage the registry from files", "apply", "export"),
    COORDINATION("Use locks and keys", "lock", "locks", "session", "kv"),
    ACCESS("Control access", "login", "logout", "whoami", "token", "grant", "access", "certs"),
    CLUSTER(
            "Run and test a cluster",
            "cluster",
            "status",
            "members",
            "backup",
            "quota",
            "federation",
            "upgrade",
            "transfer-leadership",
            "chaos"),
    PROGRAM("Get help", "help", "version", "completion");

    /** The commands of daily work, which {@code registryctl --help} lists. {@code help --all} adds the others. */
    static final Set<String> COMMON_COMMANDS = Set.of(
            "services",
            "discover",
            "instance",
            "watch",
            "register",
            "deregister",
            "drain",
            "undrain",
            "weight",
            "history",
            "losses",
            "consumers",
            "agent",
            "template",
            "apply",
            "lock",
            "kv",
            "login",
            "token",
            "cluster",
            "backup");

    private final String title;

    @SuppressWarnings("ImmutableEnumChecker") // made by List.of
    private final List<String> commands;

    HelpTopic(String title, String... commands) {
        this.title = title;
        this.commands = List.of(commands);
    }

    String title() {
        return title;
    }

    /** Returns the names of the commands, in the order in which they are listed. */
    List<String> commands() {
        return commands;
    }
}
