package io.serviceregistry.client.balance;

import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.ServiceSnapshot;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a load balancer has no instance to choose, or none that has not been tried. No call was made. The message describes the
 * snapshot and the result of each stage.
 *
 * <p>This is not a {@link io.serviceregistry.client.RegistryException}, because no call to the registry failed and repeating one would not
 * help.
 */
public final class NoInstanceException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final ServiceSnapshot.Source source;
    private final @Nullable EmptyReason whyNoneHealthy;
    private final int tried;

    NoInstanceException(String service, ServiceSnapshot snapshot, List<Selection> selections, int tried) {
        super("No instance of " + service + " to call: " + why(snapshot, tried) + "; " + snapshot + "; stages: "
                + selections);
        this.source = snapshot.source();
        this.whyNoneHealthy = snapshot.whyNoneHealthy().orElse(null);
        this.tried = tried;
    }

    /** Returns the origin of the balancer's snapshot. {@code NONE} means that no data has been loaded yet, so waiting may help. */
    public ServiceSnapshot.Source source() {
        return source;
    }

    /**
     * Returns the reason why no instance is healthy. Empty if the reason is unknown, or if healthy instances were all tried or filtered
     * out.
     */
    public Optional<EmptyReason> whyNoneHealthy() {
        return Optional.ofNullable(whyNoneHealthy);
    }

    /** Returns the number of instances that the caller had already tried. */
    public int tried() {
        return tried;
    }

    private static String why(ServiceSnapshot snapshot, int tried) {
        if (snapshot.source() == ServiceSnapshot.Source.NONE) {
            return "its instances have not been loaded yet";
        }
        if (tried > 0) {
            return tried + " tried, and no other is left";
        }
        return snapshot.whyNoneHealthy().map(EmptyReason::name).orElse("a stage filtered out all instances");
    }
}
