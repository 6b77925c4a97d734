"""A client that is given an authority does not also trust the CAs of its machine."""

import os
import ssl
import subprocess
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from unittest import mock

from meridian.transport import Message, NoAnswer, Transport


class EmptyObject(BaseHTTPRequestHandler):
    def do_GET(self):
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n{}")


def self_signed(path):
    command = ("openssl req -x509 -newkey ed25519 -nodes -addext subjectAltName=IP:127.0.0.1 "
               f"-subj /CN={path.name} -keyout {path.name}.key -out {path.name}")
    subprocess.run(command.split(), cwd=path.parent, check=True, capture_output=True)
    return path


class TrustTest(unittest.TestCase):
    def setUp(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.public, self.own = self_signed(folder / "public"), self_signed(folder / "own")
        self.enterContext(mock.patch.dict(os.environ, SSL_CERT_FILE=str(self.public)))
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.public, f"{self.public}.key")
        server = self.enterContext(HTTPServer(("127.0.0.1", 0), EmptyObject))
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        self.addCleanup(server.shutdown)
        self.message = Message("GET", f"https://127.0.0.1:{server.server_port}", "/", 30)

    def test_the_given_authority_or_else_the_machine_is_trusted(self):
        for authority in (self.public.read_text(), None):
            self.assertEqual(Transport(authority).send(self.message).status, 200)

    def test_another_or_an_empty_authority_excludes_the_machine(self):
        for authority in (self.own.read_text(), ""):
            with self.subTest(authority), self.assertRaisesRegex(NoAnswer, "VERIFY_FAILED"):
                Transport(authority).send(self.message)
