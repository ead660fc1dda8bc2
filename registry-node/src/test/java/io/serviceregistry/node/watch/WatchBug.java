package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.watch.WatchMessage.Bookmark;
import io.serviceregistry.node.watch.WatchMessage.Changes;
import io.serviceregistry.node.watch.WatchMessage.Resync;
import io.serviceregistry.node.watch.WatchMessage.Snapshot;
import io.serviceregistry.node.watch.WatchMessage.Synced;
import io.serviceregistry.node.watch.WatchStartPoint.Resume;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Bugs that can be injected around a watch hub, to show that {@link VerifyingWatcher} detects them. Each lists guarantees from
 * docs/concepts/guarantees.md, one of which must then be violated.
 */
enum WatchBug {
    NONE("none"),
    DROPS_WHEN_FULL("a full queue drops what comes next", "Reliable", "Bookmarkable") {
        @Override
        WatchSink wrapSink(WatchSink reader, ReferenceHistory history) {
            return new ForwardingSink(reader) {
                private final Queue<WatchMessage> queue = new ArrayDeque<>();

                @Override
                public boolean isReady() {
                    while (!queue.isEmpty() && reader.isReady()) {
                        reader.send(queue.remove());
                    }
                    return true;
                }

                @Override
                public void send(WatchMessage message) {
                    if (queue.isEmpty() && reader.isReady()) {
                        reader.send(message);
                    } else if (queue.size() < 3 || !(message instanceof Changes)) {
                        queue.add(message);
                    }
                }
            };
        }
    },
    BOOKMARK_BEFORE_ITS_EVENTS("a bookmark overtakes its events", "Bookmarkable", "Resumable") {
        @Override
        void onTick(WatchSubscription subscription, ReferenceHistory history) {
            // a revision that the hub may not have received yet
            subscription.bookmark(history.newest().image().revision());
        }
    },
    RESUME_REPLAYS_ONE("a resumed stream tells the last revision again", "Ordered") {
        @Override
        Resume alterResume(Resume from, ReferenceHistory history) {
            return new Resume(Math.max(0, from.revision() - 1), from.sameCluster());
        }
    },
    RESUME_LEAVES_ONE_OUT("a resumed stream leaves a revision out", "Resumable") {
        @Override
        Resume alterResume(Resume from, ReferenceHistory history) {
            long newest = history.newest().image().revision();
            return new Resume(Math.min(newest, from.revision() + 1), from.sameCluster());
        }
    },
    GAP_NOT_REPORTED("what is not kept any more is skipped without a word", "Reliable", "Bookmarkable", "Resumable") {
        @Override
        WatchSink wrapSink(WatchSink reader, ReferenceHistory history) {
            return new ForwardingSink(reader) {
                private boolean silent;

                @Override
                public void send(WatchMessage message) {
                    if (message instanceof Resync) {
                        silent = true;
                    } else if (silent && message instanceof Synced synced) {
                        silent = false;
                        super.send(new Bookmark(0, synced.view().image().revision()));
                    } else if (!silent || !(message instanceof Snapshot)) {
                        super.send(message);
                    }
                }
            };
        }
    },
    REMOVAL_NOT_RETAINED("the history keeps no removals", "Atomic", "Resumable", "Reliable", "Unique", "Bookmarkable") {
        @Override
        ChangeSet alterChanges(ChangeSet changes) {
            return new ChangeSet(
                    changes.revision(),
                    changes.timeMillis(),
                    changes.changes().stream()
                            .filter(change -> change.after() != null)
                            .toList());
        }
    },
    REVISION_SPLIT("a revision is told as two steps", "Atomic") {
        @Override
        WatchSink wrapSink(WatchSink reader, ReferenceHistory history) {
            return new ForwardingSink(reader) {
                @Override
                public void send(WatchMessage message) {
                    super.send(
                            message instanceof Changes changes && changes.continues()
                                    ? new Changes(
                                            changes.fromRevision(),
                                            changes.toRevision(),
                                            changes.coalesced(),
                                            false,
                                            changes.events())
                                    : message);
                }
            };
        }
    },
    LEFT_EVENT_DROPPED("what ceases to match is not told", "Filtered", "Atomic") {
        @Override
        WatchSink wrapSink(WatchSink reader, ReferenceHistory history) {
            return withoutEvents(reader, event -> event.kind() == WatchEvent.Kind.LEFT && stillExists(event.reason()));
        }
    },
    COALESCED_LACKS_ONE("a coalesced step leaves its last event out", "Atomic") {
        @Override
        WatchSink wrapSink(WatchSink reader, ReferenceHistory history) {
            return new ForwardingSink(reader) {
                @Override
                public void send(WatchMessage message) {
                    super.send(
                            message instanceof Changes changes && changes.coalesced()
                                    ? with(
                                            changes,
                                            changes.events()
                                                    .subList(0, changes.events().size() - 1))
                                    : message);
                }
            };
        }
    },
    SNAPSHOT_REVISION_TOO_NEW("a snapshot says that it is of a later revision", "InitialState") {
        @Override
        WatchSink wrapSink(WatchSink reader, ReferenceHistory history) {
            return new ForwardingSink(reader) {
                @Override
                public void send(WatchMessage message) {
                    super.send(
                            message instanceof Synced synced
                                    ? new Synced(history.newest(), synced.visible())
                                    : message);
                }
            };
        }
    },
    RESUME_REVISION_TOO_NEW("a reader that is cut is told to resume too late", "Resumable") {
        @Override
        WatchSink wrapSink(WatchSink reader, ReferenceHistory history) {
            return new ForwardingSink(reader) {
                @Override
                public void end(RuntimeException cause) {
                    super.end(
                            cause instanceof WatchTooSlowException
                                    ? new WatchTooSlowException(
                                            history.newest().image().revision())
                                    : cause);
                }
            };
        }
    },
    WATCHER_NEVER_READY_AGAIN("a reader that took ten contents is never ready again", "Converges") {
        @Override
        WatchSink wrapSink(WatchSink reader, ReferenceHistory history) {
            return new ForwardingSink(reader) {
                private int sent;

                @Override
                public boolean isReady() {
                    return sent < 10 && super.isReady();
                }

                @Override
                public void send(WatchMessage message) {
                    sent++;
                    super.send(message);
                }
            };
        }
    };

    private final String description;
    private final Set<String> violates;

    WatchBug(String description, String... violates) {
        this.description = description;
        this.violates = Set.of(violates);
    }

    /** Returns a description of the bug. */
    String description() {
        return description;
    }

    /** Returns the guarantees of which the bug must violate at least one. */
    Set<String> violates() {
        return violates;
    }

    /** Returns the sink that a subscription sends to, which may wrap the watcher to inject the bug. */
    WatchSink wrapSink(WatchSink reader, ReferenceHistory history) {
        return reader;
    }

    /** Returns the change set that the hub receives in place of the real one. */
    ChangeSet alterChanges(ChangeSet changes) {
        return changes;
    }

    /** Returns the position from which a watch resumes, in place of the real one. */
    Resume alterResume(Resume from, ReferenceHistory history) {
        return from;
    }

    /** Called for each subscription on every tick of the hub. */
    void onTick(WatchSubscription subscription, ReferenceHistory history) {}

    /** Returns true if an instance still exists after a change with this reason. */
    private static boolean stillExists(ChangeReason reason) {
        return reason != ChangeReason.EXPIRED && reason != ChangeReason.DEREGISTERED;
    }

    private static Changes with(Changes changes, List<WatchEvent> events) {
        return new Changes(
                changes.fromRevision(), changes.toRevision(), changes.coalesced(), changes.continues(), events);
    }

    private static WatchSink withoutEvents(WatchSink reader, Predicate<WatchEvent> lost) {
        return new ForwardingSink(reader) {
            @Override
            public void send(WatchMessage message) {
                super.send(
                        message instanceof Changes changes
                                ? with(
                                        changes,
                                        changes.events().stream()
                                                .filter(lost.negate())
                                                .toList())
                                : message);
            }
        };
    }

    /** A sink that forwards all calls to the watcher. Subclasses override methods to inject a bug. */
    private static class ForwardingSink implements WatchSink {
        private final WatchSink real;

        ForwardingSink(WatchSink real) {
            this.real = real;
        }

        @Override
        public boolean isReady() {
            return real.isReady();
        }

        @Override
        public void send(WatchMessage message) {
            real.send(message);
        }

        @Override
        public void end(RuntimeException cause) {
            real.end(cause);
        }
    }
}
