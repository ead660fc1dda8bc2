package io.serviceregistry.internal;

import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Derives the highest feature level of a read replica from its version, because a replica reports only the version. */
public final class ReplicaFeatureLevels {
    private static final Pattern VERSION = Pattern.compile("([0-9]{1,6})\\.([0-9]{1,6})\\.");

    private record Release(int major, int minor, int level) {}

    /** The releases that have introduced a level, with the newest first. A new level needs a new row. */
    private static final List<Release> RELEASES = List.of(new Release(2, 0, 14), new Release(1, 3, 13));

    private ReplicaFeatureLevels() {}

    /** Returns the highest known level that a version such as {@code 1.3.0+3f9c2ab1} supports, or empty if it is older or has no number. */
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
