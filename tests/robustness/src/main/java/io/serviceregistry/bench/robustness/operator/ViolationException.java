package io.serviceregistry.bench.robustness.operator;

/** Ends a run at its first violation, so that later steps do not overwrite the evidence. */
final class ViolationException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String guarantee;

    ViolationException(String guarantee, String description) {
        super(description);
        this.guarantee = guarantee;
    }

    String guarantee() {
        return guarantee;
    }
}
