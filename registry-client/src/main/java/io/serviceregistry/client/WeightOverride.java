package io.serviceregistry.client;

/**
 * A weight that an operator has set. The override of an instance takes precedence, then the lowest weight among the matching selectors, and
 * then the override of the whole service.
 *
 * @param scope the instances that the override applies to
 * @param weight the weight of each of them, 1 to 1,000,000; 0 for a {@linkplain TrafficShift share} of 0 or 100 %
 * @param reason a human-readable reason, at most 255 bytes
 * @param owner the person or team responsible for the override, at most 128 bytes
 * @param expiresAtMillis the registry time at which the override expires, or 0 for no expiry
 * @param setBy the authenticated caller that set the override, or empty if none was recorded
 */
public record WeightOverride(
        WeightScope scope, int weight, String reason, String owner, long expiresAtMillis, String setBy) {}
