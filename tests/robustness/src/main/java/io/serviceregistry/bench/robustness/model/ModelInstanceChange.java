package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.Instance;
import java.util.Optional;

/** The change that one command made to one instance, in the types of the public API and without the fields that every renewal changes. */
public record ModelInstanceChange(
        ModelInstanceKey name, Optional<Instance> before, Optional<Instance> after, ChangeReason reason) {}
