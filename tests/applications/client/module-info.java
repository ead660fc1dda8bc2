module demo {
    requires io.serviceregistry.client;
}
