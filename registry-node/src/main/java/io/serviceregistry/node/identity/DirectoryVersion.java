package io.serviceregistry.node.identity;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a data directory, and distinguishes it from earlier copies of itself.
 *
 * @param joinIndex see {@link VoterId}
 * @param incarnation the random id of the directory, which its copies share
 * @param generation a counter that a ready voter increments after each start and each membership change; 0 below feature level 10
 * @param writer the random id of the process that incremented it last, which distinguishes two copies that have both done so
 */
public record DirectoryVersion(long joinIndex, String incarnation, long generation, long writer) {
    /** Returns the version of a directory that has never been a ready voter. */
    public static DirectoryVersion initial(VoterId voter) {
        return new DirectoryVersion(voter.joinIndex(), voter.incarnation(), 0, 0);
    }

    /** Parses the result of {@link #toString}, or throws {@link IllegalArgumentException}. */
    public static DirectoryVersion parse(String text) {
        String[] parts = text.split(",", -1);
        if (parts.length < 4) {
            throw new IllegalArgumentException("directory version: " + text + " (expected: four fields)");
        }
        return new DirectoryVersion(
                Long.parseLong(parts[0]), parts[1], Long.parseLong(parts[2]), Long.parseLong(parts[3]));
    }

    DirectoryVersion next(long process) {
        return new DirectoryVersion(joinIndex, incarnation, generation + 1, process);
    }

    boolean isNewerThan(DirectoryVersion other) {
        return incarnation.equals(other.incarnation) ? generation > other.generation : joinIndex > other.joinIndex;
    }

    /**
     * Returns why this directory may no longer act for its node, or empty if it may.
     *
     * @param known the latest version known to have been that node's voter, or null if there is none
     * @param process the process that runs on this directory; its delayed messages may carry an earlier generation
     */
    Optional<IdentityConflict> findConflict(@Nullable DirectoryVersion known, long process) {
        if (known == null || equals(known) || isNewerThan(known)) {
            return Optional.empty();
        }
        if (!incarnation.equals(known.incarnation)) {
            return Optional.of(IdentityConflict.SUPERSEDED);
        }
        return process == known.writer ? Optional.empty() : Optional.of(IdentityConflict.OUTDATED_COPY);
    }

    @Override
    public String toString() {
        return joinIndex + "," + incarnation + ',' + generation + ',' + writer;
    }
}
