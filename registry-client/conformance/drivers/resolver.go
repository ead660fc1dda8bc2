package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"net"
)

// init replaces DNS with a server in this process, which knows only the name that ../sessions.py describes.
func init() {
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		client, server := net.Pipe()
		go respondToQuery(server)
		return client, nil
	}}
}

// respondToQuery serves one query in the format of DNS over TCP (RFC 1035, sections 4.1 and 4.2.2).
func respondToQuery(conn net.Conn) {
	defer conn.Close()
	var length uint16
	if binary.Read(conn, binary.BigEndian, &length) != nil {
		return
	}
	query := make([]byte, length)
	if _, err := io.ReadFull(conn, query); err != nil {
		return
	}
	const headerBytes, typeAndClassBytes, answerCountOffset = 12, 4, 7
	question := query[headerBytes:]
	question = question[:bytes.IndexByte(question, 0)+1+typeAndClassBytes]
	response := append([]byte{query[0], query[1], 0x85, 0x80, 0, 1, 0, 0, 0, 0, 0, 0}, question...)
	if string(question) == "\x09balancers\x04test\x00\x00\x01\x00\x01" { // type A, class IN
		for _, last := range []byte{2, 3} {
			response[answerCountOffset]++
			response = append(response, 0xc0, headerBytes, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, 127, 0, 0, last)
		}
	}
	conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(response))), response...))
}
