package io.serviceregistry.cli.agent.consul.api;

import io.serviceregistry.cli.agent.consul.upstream.UpstreamResponseListener;

/** Receives the one response to an {@link OutageTolerantRead}, either streamed or as a whole. Confined to the event loop. */
interface ReadCaller extends UpstreamResponseListener {
    /** Takes a whole response, and cancels the request to the registry if it is still open. */
    void respond(BufferedResponse response);
}
