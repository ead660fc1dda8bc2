package io.serviceregistry.client.internal.tls;

import javax.net.ssl.SSLException;

/** A connection failure that TLS caused or may have caused. The message is meant for users. */
public final class TlsFailure extends SSLException {
    private static final long serialVersionUID = 1L;

    private final boolean certain;

    public TlsFailure(String message, boolean certain) {
        super(message);
        this.certain = certain;
    }

    /** Returns false if TLS may not be the cause, as when the node just closed the connection, which a stopping node does too. */
    public boolean isCertain() {
        return certain;
    }
}
