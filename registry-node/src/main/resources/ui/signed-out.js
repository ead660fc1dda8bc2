// The script of signed-out.html, which signs out all tabs of this origin. It takes no parameters and redirects nowhere.
import {announceSignOut, storeCredentials} from './token.js';

announceSignOut();
storeCredentials(null);
document.getElementById('status').textContent = `You are signed out at ${location.host}.`;
window.opener?.postMessage('signed out', '*'); // may be a load balancer, whose origin is unknown here
