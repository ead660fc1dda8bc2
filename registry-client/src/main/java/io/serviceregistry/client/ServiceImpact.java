package io.serviceregistry.client;

/**
 * The effect of an override on one service. If the service has a live instance before the write, retained ones are not counted.
 *
 * @param namespace the namespace of the service
 * @param service the name of the service
 * @param healthyBefore the number of healthy instances before the write
 * @param healthyAfter the number of healthy instances after the write
 */
public record ServiceImpact(String namespace, String service, int healthyBefore, int healthyAfter) {
    /** Returns true if the service loses its last healthy instance. */
    public boolean empties() {
        return healthyBefore > 0 && healthyAfter == 0;
    }
}
