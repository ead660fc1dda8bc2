package io.serviceregistry.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Reads the version and the commit that the build has recorded in a program's jar. */
public final class BuildVersion {
    private BuildVersion() {}

    /** Returns a version such as {@code 1.2.0+3f9c2ab1}, or "development" if Maven did not build the module of the given class. */
    public static String of(Class<?> member, String artifactId) {
        try (InputStream in = member.getResourceAsStream("/META-INF/" + artifactId + ".version")) {
            return in == null ? "development" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
