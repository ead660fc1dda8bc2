package io.serviceregistry.client.internal.tls;

import javax.net.ssl.SSLException;

/** A connection did not come about, and TLS is or may be the reason. The message is for people. */
public final class TlsFailure extends SSLException {
    private static final long serialVersionUID = 1L;

    private final boolean certain;

    public TlsFailure(String words, boolean certain) {
        super(words);
        this.certain = certain;
    }

    /** False when the node merely closed the connection, as one that stops does too. */
    public boolean isCertain() {
        return certain;
    }
}
