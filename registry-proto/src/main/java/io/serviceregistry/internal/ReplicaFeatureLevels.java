package io.serviceregistry.internal;

import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Derives the highest feature level of a read replica from its version, because a replica reports only the version. */
public final class ReplicaFeatureLevels {
    /** The level of 1.2.0, the first release with replicas. */
    public static final int OLDEST = 12;

    private static final Pattern VERSION = Pattern.compile("([0-9]{1,6})\\.([0-9]{1,6})\\.");

    private record Release(int major, int minor, int level) {}

    /** The releases that have introduced a level, with the newest first. A new level needs a new row. */
    private static final List<Release> RELEASES =
            List.of(new Release(2, 0, 14), new Release(1, 3, 13), new Release(1, 2, OLDEST));

    private ReplicaFeatureLevels() {}

    /** Returns the highest known level that a version such as {@code 1.2.0+3f9c2ab1} supports, or empty for a build without a version. */
    public static OptionalInt of(String version) {
        Matcher parts = VERSION.matcher(version);
        if (!parts.lookingAt()) {
            return OptionalInt.empty();
        }
        int major = Integer.parseInt(parts.group(1));
        int minor = Integer.parseInt(parts.group(2));
        return RELEASES.stream()
                .filter(release -> major > release.major() || (major == release.major() && minor >= release.minor()))
                .mapToInt(Release::level)
                .findFirst();
    }
}
