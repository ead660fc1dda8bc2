package io.serviceregistry.checks;

import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpUtil;

/**
 * A decoder without the checks against request smuggling, which do not apply to a single response on its own connection. Health endpoints are
 * often written by hand, and were only ever tested against Consul or Kubernetes.
 */
final class LenientResponseDecoder extends HttpResponseDecoder {
    private LenientResponseDecoder(HttpDecoderConfig config) {
        super(config);
    }

    /** Returns a decoder that runs {@code onHeader} for each header and trailer. An exception from it fails the response. */
    static HttpResponseDecoder create(int maxHeaderBytes, Runnable onHeader) {
        HttpHeadersFactory headers =
                DefaultHttpHeadersFactory.headersFactory().withValidation(false).withNameValidator(_ -> onHeader.run());
        return new LenientResponseDecoder(new HttpDecoderConfig()
                .setStrictLineParsing(false)
                .setUseRfc9112TransferEncoding(false)
                .setAllowDuplicateContentLengths(true)
                .setMaxHeaderSize(maxHeaderBytes)
                .setHeadersFactory(headers)
                .setTrailersFactory(headers));
    }

    /** Runs before the decoder rejects a repeated "chunked", which a service sends if it copies the headers of another response. */
    @Override
    protected boolean isContentAlwaysEmpty(HttpMessage head) {
        if (HttpUtil.isTransferEncodingChunked(head)) {
            head.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
        return super.isContentAlwaysEmpty(head);
    }
}
