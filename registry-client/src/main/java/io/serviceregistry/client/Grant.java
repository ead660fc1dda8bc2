package io.serviceregistry.client;

import java.util.List;

/**
 * The permissions of one principal (an authenticated caller).
 *
 * @param who the principal: {@code token:NAME}, {@code spiffe://DOMAIN/PATH}, {@code jwt:NAME}, {@code jwt@ISSUER:NAME}, or
 *     {@code anonymous}, whose rules apply to all callers
 * @param rules the operations that the principal may perform
 * @param note a human-readable note
 * @param expiresAtMillis the registry time at which the grant expires, or 0 if it never does
 */
public record Grant(String who, List<Rule> rules, String note, long expiresAtMillis) {
    public Grant {
        rules = List.copyOf(rules);
    }
}
