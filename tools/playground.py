"""Starts `raftlab play` and operates its page in Chromium, for tests and benchmarks."""
import shutil
import signal
import subprocess
from pathlib import Path
from typing import Any, Callable, TypeVar, Union

from selenium.webdriver.chrome.options import Options
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.chrome.webdriver import WebDriver
from selenium.webdriver.common.action_chains import ActionChains
from selenium.webdriver.common.by import By
from selenium.webdriver.remote.webelement import WebElement
from selenium.webdriver.support.wait import WebDriverWait

PATIENCE_S = 600  # only a hang takes this long, however busy the machine is
SERVER_ACTIONS = ("submit", "time_out", "crash", "split", "snapshot")
T = TypeVar("T")


class Server:
    """A running `raftlab play`."""

    def __init__(self, program: Path, *arguments: Union[str, Path]) -> None:
        self.process = subprocess.Popen([program, "play", *arguments],
                                        stdout=subprocess.PIPE, text=True)
        assert self.process.stdout
        self.url = next(line.strip() for line in self.process.stdout
                        if line.startswith("http://"))

    def __enter__(self) -> "Server":
        return self

    def __exit__(self, *_: object) -> None:
        self.process.send_signal(signal.SIGINT)
        self.process.wait()


class Browser:
    """A window of a projector's size, which saves downloads in a folder.

    It asks for reduced motion, so that a step shows its end at once."""

    def __init__(self, downloads: Path) -> None:
        options: Any = Options
        options = options()
        # The sandbox refuses root, and the page is our own.
        for flag in ("headless", "no-sandbox", "disable-gpu", "disable-dev-shm-usage",
                     "disable-background-networking", "disable-component-update",
                     "disable-lcd-text", "hide-scrollbars"):
            options.add_argument("--" + flag)
        options.set_capability("goog:loggingPrefs", {"browser": "SEVERE"})
        self.driver: Any = WebDriver(options=options,
                                     service=Service(str(shutil.which("chromedriver"))))
        self.driver.set_script_timeout(PATIENCE_S)
        self.driver.execute_cdp_cmd("Browser.setDownloadBehavior",
                                    {"behavior": "allow", "downloadPath": str(downloads)})
        self.resize(1280, 720)
        self.animate(False)

    def resize(self, width: int, height: int) -> None:
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {
            "width": width, "height": height, "deviceScaleFactor": 1, "mobile": False})

    def animate(self, wanted: bool) -> None:
        self.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [
            {"name": "prefers-reduced-motion", "value": "no-preference" if wanted else "reduce"}]})

    def __enter__(self) -> "Browser":
        return self

    def __exit__(self, *_: object) -> None:
        self.driver.quit()

    def until(self, condition: Callable[[], T]) -> T:
        wait: Any = WebDriverWait(self.driver, PATIENCE_S, poll_frequency=0.05)
        result: T = wait.until(lambda _: condition())
        return result

    def script(self, body: str, *arguments: object) -> Any:
        return self.driver.execute_script(body, *arguments)

    def settle(self) -> None:
        """Wait until the page has its answer and has been drawn, without polling."""
        self.driver.execute_async_script("""const done = arguments[0], {body} = document;
            const look = () => body.classList.contains('busy') ||
                (observer.disconnect(), requestAnimationFrame(() => setTimeout(done)));
            const observer = new MutationObserver(look);
            observer.observe(body, {attributes: true});
            look();""")

    def open(self, url: str) -> None:
        self.driver.get(url)
        self.settle()

    def find(self, selector: str) -> WebElement:
        element: WebElement = self.driver.find_element(By.CSS_SELECTOR, selector)
        return element

    def text(self, selector: str) -> str:
        """The visible text of all such elements, with one line for each."""
        return str(self.script("""return [...document.querySelectorAll(arguments[0])]
            .filter(element => element.checkVisibility())
            .map(element => (element.innerText ?? element.textContent).replace(/\\s+/g, ' ').trim())
            .join('\\n')""", selector))

    def chain(self) -> Any:
        chains: Any = ActionChains
        return chains(self.driver, duration=0)

    def click(self, selector: str) -> None:
        """With the mouse, so that whatever covers the element gets the click."""
        element = self.find(selector)
        self.script("arguments[0].scrollIntoView({block: 'nearest', inline: 'nearest'})", element)
        self.chain().move_to_element(element).click().perform()
        self.settle()

    def do(self, *names: str) -> None:
        """Click the controls that add steps, such as "crash 2", which selects server 2 first."""
        for name in names:
            action, _, server = name.partition(" ")
            if action in SERVER_ACTIONS and not self.text(f'[data-do="{name}"]'):
                self.click(f'#servers [data-server="{server}"]')
            self.click(f'[data-do="{name}"]')

    def press(self, *keys: str) -> None:
        for key in keys:
            self.chain().send_keys(key).perform()
            self.settle()

    def choose(self, entry: str) -> None:
        self.driver.find_element(By.XPATH, f'//option[not(@hidden)][.="{entry}"]').click()
        self.settle()

    def errors(self) -> list[str]:
        """What scripts have complained of since the last call."""
        return [entry["message"] for entry in self.driver.get_log("browser")
                if entry["source"] != "network"]
