package io.serviceregistry.cli.agent.consul.upstream;

import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;

/** Receives the response to a request on the client's event loop: a head and its content, a failure, or a failure in between. */
public interface UpstreamResponseListener {
    void onHead(HttpResponse head);

    /** Receives a part of the body, which is released after the call. The last part is a {@code LastHttpContent}. */
    void onContent(HttpContent content);

    /** Reports that no node served the request, or that the response broke off. No call follows. */
    void onFailure(ConsulReply error);
}
