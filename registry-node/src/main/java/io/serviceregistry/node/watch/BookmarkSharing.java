package io.serviceregistry.node.watch;

/** The membership of a watch in a group whose idle watches get one bookmark message together. The client chooses both ids. */
public record BookmarkSharing(long groupId, long watchId) {
    public static final BookmarkSharing NONE = new BookmarkSharing(0, 0);

    public boolean isEnabled() {
        return groupId != 0;
    }
}
