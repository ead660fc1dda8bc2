package io.serviceregistry.cli.output;

import io.serviceregistry.cli.text.EnumNames;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.proto.v1.InstanceGroup;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.ListOverridesResponse;
import io.serviceregistry.proto.v1.Override;
import java.util.List;

/** Describes the status overrides of a {@code ListOverrides} response in the terms in which a drain is requested. */
public final class ListedOverrides {
    private ListedOverrides() {}

    /** Returns the overrides of a page, except those whose scope comes from a newer schema. */
    public static List<Override> of(ListOverridesResponse page) {
        return page.getOverridesList().stream()
                .filter(override -> override.getScopeCase() != Override.ScopeCase.SCOPE_NOT_SET)
                .toList();
    }

    /** Returns the instances that an override from {@link #of} applies to. */
    public static InstanceSelection selection(Override override) {
        return switch (override.getScopeCase()) {
            case INSTANCE -> {
                InstanceKey key = override.getInstance();
                yield InstanceSelection.in(key.getNamespace())
                        .withService(key.getService())
                        .withInstanceId(key.getInstanceId());
            }
            case SERVICE ->
                InstanceSelection.in(override.getService().getNamespace())
                        .withService(override.getService().getService());
            case ZONE ->
                InstanceSelection.in(override.getZone().getNamespace())
                        .withZone(override.getZone().getZone());
            case GROUP -> selection(override.getGroup());
            case SCOPE_NOT_SET -> throw new IllegalArgumentException("override: no scope (expected: a known scope)");
        };
    }

    public static EffectiveStatus status(Override override) {
        return EffectiveStatus.valueOf(EnumNames.upperCase(override.getStatus()));
    }

    /** Returns the services that an override leaves alone, each as {@code NAMESPACE/NAME}. */
    public static List<String> exceptServices(Override override) {
        return override.getExceptServicesList().stream()
                .map(key -> key.getNamespace() + '/' + key.getService())
                .toList();
    }

    private static InstanceSelection selection(InstanceGroup group) {
        return new InstanceSelection(
                group.getAllNamespaces() ? InstanceSelection.ALL_NAMESPACES : group.getNamespace(),
                group.getService(),
                group.getInstanceId(),
                group.getZone(),
                group.getHost(),
                group.getSelector());
    }
}
