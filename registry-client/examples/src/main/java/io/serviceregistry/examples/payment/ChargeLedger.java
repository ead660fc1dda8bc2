package io.serviceregistry.examples.payment;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Records the charges of this instance by order id, so that a retried request is not charged twice.
 *
 * <p>Only the most recently requested orders are retained. The records are in memory and not shared with other instances; that would need a
 * database. Thread-safe.
 */
final class ChargeLedger {

    /** The maximum number of retained charges. Far more than can be retried, because callers time out after seconds. */
    static final int MAX_ENTRIES = 10_000;

    /** A completed charge of one order. */
    record Charge(String paymentId, long amountCents) {}

    private final Supplier<String> paymentIds;
    private final Map<String, Charge> byOrder = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Charge> eldest) {
            return size() > MAX_ENTRIES;
        }
    };
    private long chargeCount;

    ChargeLedger(Supplier<String> paymentIds) {
        this.paymentIds = paymentIds;
    }

    /** Returns the existing charge of the order, even if its amount differs, or else creates a new charge. */
    synchronized Charge charge(String orderId, long amountCents) {
        Charge earlier = byOrder.get(orderId);
        if (earlier != null) {
            return earlier;
        }
        chargeCount++;
        Charge charge = new Charge(paymentIds.get(), amountCents);
        byOrder.put(orderId, charge);
        return charge;
    }

    /** Returns the total number of charges that this instance has made. */
    synchronized long chargeCount() {
        return chargeCount;
    }
}
