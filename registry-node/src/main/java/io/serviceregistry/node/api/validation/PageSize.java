package io.serviceregistry.node.api.validation;

/** The size of a page of services, namespaces, status overrides, recent changes or history entries. */
public final class PageSize {
    public static final int MAX = 1_000;
    public static final int DEFAULT = 100;

    private PageSize() {}

    /** Validates a requested page size, and returns it, or the default if it is 0. */
    public static int of(long requested) {
        return FieldValidator.number("page_size", requested, 0, MAX) == 0 ? DEFAULT : (int) requested;
    }

    /** Like {@link #of}, for the unsigned field of a request. */
    public static int ofField(int requested) {
        return of(Integer.toUnsignedLong(requested));
    }
}
