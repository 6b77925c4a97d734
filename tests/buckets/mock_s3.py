"""A small S3 service in a thread. It checks signatures, pages its listings, fails and fills up."""

import base64
import hashlib
import hmac
import re
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, quote, unquote
from xml.etree import ElementTree
from xml.sax.saxutils import escape

KEY_ID, SECRET, REGION, BUCKET = "tester", "a/secret+of:tests", "mars-1", "backups"
PAGE = 7
LEAST_PART = 5 << 20
# Tokens and ids begin with what is easily encoded or signed wrongly.
AWKWARD = "+/= %2B%&?#*~é"


class Refusal(Exception):
    """Its arguments are a status and S3's code for the error."""


def tags(**values):
    return "".join(f"<{name}>{escape(str(value))}</{name}>" for name, value in values.items())


def etag(content):
    return f'"{hashlib.sha256(content).hexdigest()}"'


class MockS3(ThreadingHTTPServer):
    """`fault` gets each request, and may raise a Refusal or return "silence" or "half".

    With these two the request is carried out, but the connection closes before or in the reply.
    """

    def __init__(self, host="127.0.0.1"):
        super().__init__((host, 0), Handler)
        self.objects, self.uploads, self.requests = {}, {}, []
        self.capacity, self.session_token = float("inf"), None
        self.fault = lambda request: None
        self.lock = threading.Lock()
        self.environment = {
            "AWS_ENDPOINT_URL": f"http://{host}:{self.server_port}",
            "AWS_ACCESS_KEY_ID": KEY_ID,
            "AWS_SECRET_ACCESS_KEY": SECRET,
            "AWS_REGION": REGION,
        }

    def __enter__(self):
        threading.Thread(target=self.serve_forever).start()
        return self

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def require_room(self, size):
        parts = [part for upload in self.uploads.values() for part in upload.values()]
        if sum(map(len, [*self.objects.values(), *parts])) + size > self.capacity:
            raise Refusal(403, "QuotaExceeded")


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *_):
        pass

    def serve(self):
        path, _, query = self.path.partition("?")
        self.query = dict(parse_qsl(query, keep_blank_values=True))
        _, bucket, self.key = unquote(path).split("/", 2)
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.status, self.tag, fault = 200, "", None
        self.server.requests.append((self.command, self.key, self.query, self.headers["Range"]))
        try:
            self.check_signature(unquote(path))
            if bucket != BUCKET:
                raise Refusal(404, "NoSuchBucket")
            fault = self.server.fault(self)
            with self.server.lock:
                reply = getattr(self, self.command.lower())()
        except Refusal as refusal:
            self.status, code = refusal.args
            reply = f"<Error>{tags(Code=code, Message='the mock says so')}</Error>"
        self.close_connection = fault is not None
        if fault != "silence":
            self.reply(reply.encode() if isinstance(reply, str) else reply, fault == "half")

    do_GET = do_PUT = do_POST = do_DELETE = serve

    def reply(self, body, is_cut):
        self.send_response(self.status)
        self.send_header("ETag", self.tag)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body[: len(body) // 2] if is_cut else body)

    def check_signature(self, path):
        key_id, day, names, signature = re.fullmatch(
            r"AWS4-HMAC-SHA256 Credential=(\w+)/(\d+)/\S+, SignedHeaders=(\S+), Signature=(\w+)",
            self.headers["Authorization"]).groups()
        names = names.split(";")
        required = {"host"} | {name.lower() for name in self.headers if "x-amz-" in name.lower()}
        digest = hashlib.sha256(self.body).hexdigest()
        canonical = "\n".join([
            self.command, quote(path),
            "&".join(f"{name}={quote(value, '')}" for name, value in sorted(self.query.items())),
            *[f"{name}:{self.headers[name]}" for name in sorted(names)], "",
            ";".join(sorted(names)), digest])
        scope = [day, REGION, "s3", "aws4_request"]
        text = "\n".join(["AWS4-HMAC-SHA256", self.headers["X-Amz-Date"], "/".join(scope),
                          hashlib.sha256(canonical.encode()).hexdigest()])
        key = f"AWS4{SECRET}".encode()
        for part in [*scope, text]:
            key = hmac.digest(key, part.encode(), "sha256")
        told = self.headers["x-amz-content-sha256"], self.headers["x-amz-security-token"]
        if (key_id, signature, *told) != (KEY_ID, key.hex(), digest, self.server.session_token):
            raise Refusal(403, "SignatureDoesNotMatch")
        if not required <= set(names):
            raise Refusal(403, "AccessDenied")
        # A bucket with Object Lock requires this.
        md5 = base64.b64encode(hashlib.md5(self.body).digest()).decode()
        if self.command == "PUT" and self.headers["Content-MD5"] != md5:
            raise Refusal(400, "InvalidRequest")

    def get(self):
        if "list-type" in self.query:
            return self.listing()
        if self.key not in self.server.objects:
            raise Refusal(404, "NoSuchKey")
        start = int((self.headers["Range"] or "bytes=0-")[6:-1])
        self.status = 206 if start else 200
        return self.server.objects[self.key][start:]

    def listing(self):
        prefix, objects = self.query["prefix"], self.server.objects
        after = self.query.get("continuation-token", "").removeprefix(AWKWARD)
        names = {prefix + "".join(key[len(prefix):].partition(self.query["delimiter"])[:2])
                 for key in objects if key.startswith(prefix)}
        names = sorted(name for name in names if name > after)
        page = [f"<CommonPrefixes>{tags(Prefix=name)}</CommonPrefixes>" if name.endswith("/")
                else f"<Contents>{tags(Key=name, Size=len(objects[name]))}</Contents>"
                for name in names[:PAGE]]
        if len(names) > PAGE:
            page.append(tags(IsTruncated="true", NextContinuationToken=AWKWARD + names[PAGE - 1]))
        return f'<?xml version="1.0"?>\n<ListBucketResult>{"".join(page)}</ListBucketResult>'

    def parts(self):
        if self.query["uploadId"] not in self.server.uploads:
            raise Refusal(404, "NoSuchUpload")
        return self.server.uploads[self.query["uploadId"]]

    def put(self):
        self.server.require_room(len(self.body))
        self.tag = etag(self.body)
        if "uploadId" in self.query:
            self.parts()[self.query["partNumber"]] = self.body
        else:
            self.server.objects[self.key] = self.body
        return ""

    def post(self):
        if "uploads" in self.query:
            upload = AWKWARD + self.key
            self.server.uploads[upload] = {}
            root = "InitiateMultipartUploadResult"
            return f"<{root}>{tags(UploadId=upload)}</{root}>"
        named = ElementTree.fromstring(self.body)
        parts = [self.parts()[part.findtext("PartNumber")] for part in named]
        if [part.findtext("ETag") for part in named] != list(map(etag, parts)):
            raise Refusal(400, "InvalidPart")
        if any(len(part) < LEAST_PART for part in parts[:-1]):
            raise Refusal(400, "EntityTooSmall")
        self.server.objects[self.key] = b"".join(parts)
        del self.server.uploads[self.query["uploadId"]]
        return "<CompleteMultipartUploadResult/>"

    def delete(self):
        self.server.uploads.pop(self.query.get("uploadId"), None)
        if "uploadId" not in self.query:
            self.server.objects.pop(self.key, None)
        self.status = 204
        return ""
