/** The file formats that contain a state image: snapshots, backups and log exports. */
@NullMarked
package io.serviceregistry.node.codec.file;

import org.jspecify.annotations.NullMarked;
