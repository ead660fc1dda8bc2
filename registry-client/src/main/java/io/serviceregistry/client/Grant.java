package io.serviceregistry.client;

import java.util.List;

/**
 * What one caller may do.
 *
 * @param who {@code token:NAME}, {@code spiffe://DOMAIN/PATH}, {@code jwt:NAME}, or {@code anonymous}, whose rules hold for everybody
 * @param rules what he may do
 * @param note for people
 * @param expiresAtMillis the registry time at which it ends; 0 means never
 */
public record Grant(String who, List<Rule> rules, String note, long expiresAtMillis) {
    public Grant {
        rules = List.copyOf(rules);
    }
}
