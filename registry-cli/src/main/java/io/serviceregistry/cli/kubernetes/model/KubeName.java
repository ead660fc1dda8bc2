package io.serviceregistry.cli.kubernetes.model;

import java.util.regex.Pattern;

/** The namespace and name of a Kubernetes object. */
public record KubeName(String namespace, String name) {
    private static final Pattern DNS_LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    /** Returns true if the text is a valid name for a namespace or a port. */
    public static boolean isDnsLabel(String text) {
        return DNS_LABEL.matcher(text).matches();
    }

    /** Returns true if every Kubernetes version accepts the text as the name of a Service. */
    public static boolean isServiceName(String text) {
        return isDnsLabel(text) && Character.isLetter(text.charAt(0));
    }

    @Override
    public String toString() {
        return namespace + '/' + name;
    }
}
