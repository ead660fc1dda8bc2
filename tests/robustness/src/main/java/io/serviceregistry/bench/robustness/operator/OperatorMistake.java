package io.serviceregistry.bench.robustness.operator;

import java.util.Locale;

/** The kinds of mistakes. {@link DirectoryMistakes}, {@link MembershipMistakes} and {@link RecoveryMistakes} describe them. */
public enum OperatorMistake {
    EMPTY_DIRECTORY,
    FORBIDDEN_BOOTSTRAP,
    SUPERSEDED_DIRECTORY,
    SWAPPED_DIRECTORIES,
    FOREIGN_DIRECTORY,
    SECOND_BOOTSTRAP,
    CLONED_NODE,
    OUTDATED_LIST,
    SOLO_BOOTSTRAP,
    RESIZE,
    REMOVED_NODE,
    INTERRUPTED_REPLACEMENT,
    SALVAGE,
    OLDER_BACKUP;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
