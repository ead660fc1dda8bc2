package io.serviceregistry.node.peer;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.NodeAddresses;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.membership.address.AddressBookEntry;
import io.serviceregistry.proto.peer.v1.AddressEntry;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Converts address book entries to and from the peer schema, which has a field {@code <port>_address} for each type of port. */
public final class AddressEntryMapper {
    private AddressEntryMapper() {}

    public static List<AddressEntry> toSchema(Collection<AddressBookEntry> entries) {
        return entries.stream().map(AddressEntryMapper::toSchema).toList();
    }

    private static AddressEntry toSchema(AddressBookEntry entry) {
        var built = AddressEntry.newBuilder().setNodeId(entry.nodeId()).setGeneration(entry.generation());
        entry.addresses().byPort().forEach((port, address) -> built.setField(field(port), address.toString()));
        return built.build();
    }

    /** Converts received address entries, and skips invalid ones. */
    public static List<AddressBookEntry> fromSchema(List<AddressEntry> entries) {
        return entries.stream()
                .map(AddressEntryMapper::fromSchema)
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<AddressBookEntry> fromSchema(AddressEntry entry) {
        try {
            NodeAddresses addresses = NodeAddresses.parse(port -> (String) entry.getField(field(port)));
            return ClusterConfig.isValidId(entry.getNodeId()) && entry.getGeneration() > 0 && addresses.isComplete()
                    ? Optional.of(new AddressBookEntry(entry.getNodeId(), entry.getGeneration(), addresses))
                    : Optional.empty();
        } catch (ConfigException e) {
            return Optional.empty();
        }
    }

    private static FieldDescriptor field(PortType port) {
        return AddressEntry.getDescriptor().findFieldByName(port.key() + "_address");
    }
}
