package io.serviceregistry.bench.robustness.checker;

import com.google.protobuf.InvalidProtocolBufferException;
import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.history.proto.WatchPiece;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * One watch of a recorded history, including all streams on which it was resumed.
 *
 * @param request the request of the last stream
 * @param steps the updates that the watch delivered
 * @param deliveries the number of responses received
 */
record RecordedWatch(int id, WatchRequest request, List<DeliveredWatchUpdate> steps, int deliveries) {
    static RecordedWatch of(int id, List<WatchPiece> pieces) throws IOException {
        WatchRequest request = WatchRequest.getDefaultInstance();
        WatchUpdateAssembler assembly = new WatchUpdateAssembler();
        List<DeliveredWatchUpdate> steps = new ArrayList<>();
        int deliveries = 0;
        try {
            for (WatchPiece piece : pieces) {
                switch (piece.getPieceCase()) {
                    case OPENED -> {
                        request = WatchRequest.parseFrom(piece.getOpened());
                        assembly.open(request).ifPresent(steps::add);
                    }
                    case RECEIVED -> {
                        deliveries++;
                        assembly.accept(WatchResponse.parseFrom(piece.getReceived()))
                                .ifPresent(steps::add);
                    }
                    case ENDED, PIECE_NOT_SET -> {}
                }
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IOException("watch " + id + " of the history cannot be read: " + e.getMessage(), e);
        }
        return new RecordedWatch(id, request, steps, deliveries);
    }

    List<GuaranteeViolation> check(ExpectedWatchEvents truth) {
        return WatchChecker.of("watch " + id, request, truth).check(steps);
    }
}
