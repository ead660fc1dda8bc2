package io.serviceregistry.cli.agent.consul.config;

import static io.serviceregistry.internal.consul.ConsulObject.normalize;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Classifies the settings of a Consul agent that this agent does not read, by what happens without them. */
final class ConsulSettingConsequences {
    /**
     * What happens without a setting.
     *
     * @param harmlessValue matches the values with which Consul behaves like this agent
     */
    record Rule(Pattern harmlessValue, String consequence) {}

    /** For a setting in neither table, which is misspelled or newer than the tables. */
    static final Rule UNKNOWN = new Rule(Pattern.compile(""), "the agent does not know this setting");

    private static final String OFF = "|false|0|0s|-[0-9]+";

    /**
     * The settings that concern only Consul's own gossip, RPC, storage, servers or tuning. Each also covers the settings within it that have
     * no {@link Rule}.
     */
    private static final Set<String> HARMLESS = names("""
        acl acl_agent_master_token acl_agent_token acl_down_policy acl_enable_key_list_policy acl_enforce_version_8 acl_master_token
        acl_replication_token acl_ttl addresses advertise_reconnect_timeout auto_config auto_encrypt autopilot bootstrap bootstrap_expect
        ca_file ca_path cache cert_file check_output_max_size check_update_interval cloud connect data_dir default_intention_policy
        default_query_time disable_anonymous_signature disable_coordinates disable_host_node_id disable_http_unprintable_char_filter
        disable_keyring_file disable_update_check enable_acl_replication enable_central_service_config
        enable_debug enable_xds_load_balancing encrypt encrypt_verify_incoming encrypt_verify_outgoing experiments gossip_lan gossip_wan
        http_config key_file license_path limits log_level log_rotate_bytes log_rotate_duration log_rotate_max_files max_query_time
        non_voting_server peering performance ports primary_datacenter primary_gateways primary_gateways_interval protocol raft_boltdb
        raft_logstore raft_protocol raft_snapshot_interval raft_snapshot_threshold raft_trailing_logs read_replica reconnect_timeout
        reconnect_timeout_wan rejoin_after_leave reporting retry_interval retry_interval_wan retry_join retry_join_wan retry_max
        retry_max_wan rpc serf_lan serf_lan_allowed_cidrs serf_wan serf_wan_allowed_cidrs server_name server_rejoin_age_max session_ttl_min
        start_join start_join_wan syslog_facility tls tls_cipher_suites tls_min_version tls_prefer_server_cipher_suites ui_config
        ui_content_path unix_sockets use_streaming_backend verify_incoming verify_incoming_https verify_incoming_rpc xds""");

    private static final Map<String, Rule> RULES = new HashMap<>();

    static {
        add("watches", OFF, "its handlers never run; run each one with 'consul watch' as a service of its own");
        add(
                "ports.dns addresses.dns",
                OFF,
                "the agent answers no DNS queries; forward the domain to the registry's nodes first");
        add("domain alt_domain", "|consul\\.?", "DNS serves only the domains in dns.domain of the registry's nodes");
        add("recursors", OFF, "DNS forwards queries only to dns.recursors of the registry's nodes");
        add("dns_config", "", "DNS follows only the dns settings of the registry's nodes");
        add("ports.https addresses.https", OFF, "the agent's Consul API has no TLS; give its callers an http address");
        add(
                "verify_outgoing verify_server_hostname auto_encrypt.tls tls.defaults.verify_outgoing"
                        + " tls.internal_rpc.verify_outgoing tls.internal_rpc.verify_server_hostname",
                OFF,
                "connections to the registry are encrypted only with the TLS options of registryctl, such as --ca");
        add(
                "acl.enabled acl.default_policy acl_default_policy acl_datacenter",
                OFF + "|allow",
                "Consul's ACLs protect nothing; only the registry's own access control applies");
        add(
                "acl.tokens.config_file_service_registration",
                OFF,
                "the services in the files are registered with the agent's own token, from --token-file");
        add(
                "http_config.block_endpoints http_config.allow_write_http_from",
                OFF,
                "every caller that reaches the agent can use all of its endpoints");
        add("http_config.response_headers", "", "responses lack these headers");
        add(
                "connect.enabled ports.grpc ports.grpc_tls addresses.grpc addresses.grpc_tls config_entries",
                OFF,
                "Connect is not supported, so sidecar proxies get no configuration or certificates");
        add("auto_config.enabled", OFF, "the agent fetches no settings, certificates or tokens from Consul's servers");
        add("server", OFF, "the agent is no Consul server; keep Consul's servers until the migration has ended");
        add(
                "datacenter",
                "|dc1",
                "requests and DNS names with this datacenter fail unless it is consul.datacenter of the registry's nodes");
        add("partition segment segments", "|default", "the registry has no partitions or network segments");
        add("translate_wan_addrs", OFF, "other datacenters get the node's LAN address");
        add(
                "advertise_addr_ipv4 advertise_addr_ipv6 advertise_addr_wan_ipv4 advertise_addr_wan_ipv6",
                OFF,
                "the node lacks this tagged address; add it to tagged_addresses");
        add("locality", OFF, "the node has no locality; set the zone in node_meta");
        add("discovery_max_stale", OFF, "reads need a quorum unless they ask for stale");
        add("discard_check_output", OFF, "the output of checks is stored, and readers of the service can see it");
        add("disable_remote_exec", "|true", "'consul exec' runs nothing on this host");
        add("auto_reload_config", OFF, "changed files take effect only after SIGHUP or 'consul reload'");
        add("skip_leave_on_interrupt", OFF, "SIGINT has the effect of SIGTERM, which leave_on_terminate sets");
        add(
                "ui ui_dir ui_config.enabled ui_config.dir",
                OFF,
                "the agent has no web UI; use that of the registry's nodes");
        add("telemetry", OFF, "the agent neither sends nor serves metrics");
        add("log_file log_json enable_syslog", OFF, "the agent logs plain text to standard error only");
        add("pid_file", OFF, "the agent writes no PID file");
    }

    private ConsulSettingConsequences() {}

    static Optional<Rule> findRule(String name) {
        return Optional.ofNullable(RULES.get(normalize(name)));
    }

    /** Returns true if a setting within this one has a rule. */
    static boolean hasRulesWithin(String name) {
        String prefix = normalize(name) + '.';
        return RULES.keySet().stream().anyMatch(each -> each.startsWith(prefix));
    }

    /** Returns true if a setting that has no rule is known to be harmless. */
    static boolean isHarmless(String name) {
        return HARMLESS.contains(normalize(name).replaceFirst("(?s)\\..*", ""));
    }

    private static void add(String names, String harmlessValue, String consequence) {
        Rule rule = new Rule(Pattern.compile(harmlessValue, Pattern.CASE_INSENSITIVE), consequence);
        names(names).forEach(name -> RULES.put(name, rule));
    }

    private static Set<String> names(String separatedBySpaces) {
        return Stream.of(separatedBySpaces.split("\\s+", -1))
                .map(name -> normalize(name))
                .collect(Collectors.toUnmodifiableSet());
    }
}
