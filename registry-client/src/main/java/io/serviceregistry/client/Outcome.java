package io.serviceregistry.client;

/** Whether a failed call may have taken effect. */
public enum Outcome {
    /** The call had no effect and never will. Every failed read has this outcome. */
    NOT_APPLIED,
    /** The call may have taken effect, or may still do so. */
    INDETERMINATE
}
