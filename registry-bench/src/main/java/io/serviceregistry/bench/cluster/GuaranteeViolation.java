package io.serviceregistry.bench.cluster;

/**
 * A violation of one of the registry's guarantees.
 *
 * @param promise the name of the guarantee in docs/concepts/guarantees.md
 * @param what a one-line description of the violation
 */
public record GuaranteeViolation(String promise, String what) {
    @Override
    public String toString() {
        return promise + ": " + what;
    }
}
