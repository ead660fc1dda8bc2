package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;

/** Rate limits of this node, in requests per second and caller. 0 means unlimited. */
public record RateLimitConfig(int reads, int writes, int renewals, int watches) {
    public static RateLimitConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("budget", "Rate limits", """
                Each [rate limit](../operations/security.md#rate-limits) is the number of requests per second that one caller may send to
                this node. 0 means unlimited.""");
        return new RateLimitConfig(
                section.number("budget.reads", 200_000, "0..10_000_000", "Read requests, including long polls."),
                section.number("budget.writes", 50_000, "0..10_000_000", "Write requests."),
                section.number("budget.renewals", 200_000, "0..10_000_000", """
                        Renewal requests, each with up to 10,000 leases."""),
                section.number("budget.watches", 20_000, "0..10_000_000", "New watches and xDS streams."));
    }
}
