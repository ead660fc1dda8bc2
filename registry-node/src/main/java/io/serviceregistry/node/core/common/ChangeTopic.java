package io.serviceregistry.node.core.common;

/**
 * Identifies a changed lock, session or key, so that only the requests that wait for it are woken. These changes have their own
 * revision counters, and do not advance the catalog revision.
 *
 * @param path a request is woken by every topic whose path starts with that of its own topic
 */
public record ChangeTopic(String path) {
    private static final char SEPARATOR = 0;

    /** The topic that matches every key of every namespace. */
    public static final ChangeTopic ALL_KEYS = new ChangeTopic("k");

    /** The topic that matches the sessions of every namespace. */
    public static final ChangeTopic ALL_SESSIONS = new ChangeTopic("s");

    /** Returns the topic of one key. */
    public static ChangeTopic key(QualifiedName key) {
        return new ChangeTopic(path('k', key) + SEPARATOR);
    }

    /** Returns the topic that matches all keys with a prefix. */
    public static ChangeTopic keyPrefix(QualifiedName prefix) {
        return new ChangeTopic(path('k', prefix));
    }

    /** Returns the topic of a change of a lock's holder, or of the holder's value. */
    public static ChangeTopic lockHolder(QualifiedName lock) {
        return new ChangeTopic(path('l', lock) + SEPARATOR);
    }

    /** Returns the topic of a session that stops waiting for a lock, whether or not it has acquired the lock. */
    public static ChangeTopic lockWaiter(QualifiedName lock, long sessionId) {
        return new ChangeTopic(path('w', lock) + SEPARATOR + sessionId + SEPARATOR);
    }

    /** Returns the topic of any session of a namespace that is opened or closed. */
    public static ChangeTopic sessions(String namespace) {
        return new ChangeTopic("s" + namespace + SEPARATOR);
    }

    private static String path(char kind, QualifiedName name) {
        return kind + name.namespace() + SEPARATOR + name.name();
    }
}
