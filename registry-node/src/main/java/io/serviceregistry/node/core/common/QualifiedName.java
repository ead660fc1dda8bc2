package io.serviceregistry.node.core.common;

/** The name of a lock, session or key, together with its namespace. Names contain no control characters and no U+FFFF. */
public record QualifiedName(String namespace, String name) implements Comparable<QualifiedName>, Fingerprint.Part {
    /** Returns the exclusive upper bound of all names that start with this one. */
    public QualifiedName prefixEnd() {
        return new QualifiedName(namespace, name + Character.MAX_VALUE);
    }

    public boolean startsWith(QualifiedName prefix) {
        return namespace.equals(prefix.namespace) && name.startsWith(prefix.name);
    }

    @Override
    public int compareTo(QualifiedName other) {
        return namespace.equals(other.namespace) ? name.compareTo(other.name) : namespace.compareTo(other.namespace);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(namespace).add(name);
    }

    @Override
    public String toString() {
        return namespace + '/' + name;
    }
}
